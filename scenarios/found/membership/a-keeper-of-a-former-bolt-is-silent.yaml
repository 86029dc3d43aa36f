name: a keeper of a former bolt is silent
about: The journal of b4, which has left, is read while its keeper b3 crashes. The answer is rightly partial, although it lists no member.
seed: 99203727
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1m5s676ms, do: drain, on: b4, bolt: b4}
  - {at: 1m38s875ms, do: leave, bolt: b2}
  - {at: 2m25s941ms, fault: crash-at-effect, bolt: b3, number: 53, until: 3m8s727ms}
  - {at: 2m33s361ms, do: leave, bolt: b4, dry_run: first}
  - {at: 3m4s924ms, do: read-journal, on: b5, of: b4, follow: true, limit: 200, pages: 12, via: [b5, b3], dry_run: first}
  - {at: 3m57s, do: leave, bolt: b2}
  - {at: 3m57s, do: leave, bolt: b4}
  - {at: 4m2s, do: repair, activate: true}
  - {at: 4m17s, do: repair, activate: true}
  - {at: 4m32s, do: repair, activate: true}
