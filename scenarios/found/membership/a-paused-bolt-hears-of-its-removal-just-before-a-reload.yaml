name: a paused bolt hears of its removal just before a reload
about: It claims nothing, and its answer says so.

seed: 122012367
catches: longer-tail-hides-overlap
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, do: mark, bolt: b3, as: b3-until-60000}
  - {at: 1m23ms, fault: pause, bolt: b2, until: 1m48s919ms}
  - {at: 1m390ms, do: pin, on: b3, hostname: web1.b2.example.com, to: b2, dry_run: first}
  - {at: 1m405ms, do: claim, bolt: b3, patterns: ["*.b3.example.com", "*.b3.example.net"], dry_run: first}
  - {at: 1m552ms, do: remove, on: b3, bolt: b2}
  - {at: 1m44s20ms, do: claim, bolt: b2, patterns: ["*db2.east.net", "db-1.wes[xt-].o*", "*.b2.example.com"]}
  - {at: 2m48s, do: repair, activate: false}
  - {at: 3m3s, do: repair, activate: false}
  - {at: 3m18s, do: repair, activate: false}
