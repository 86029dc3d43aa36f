name: the only elder cannot store a removal
about: The dry run does not ask the elder, whose disk is full, so only the removal is refused.
seed: 33912
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b3: {tier1: 2s}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: mark, bolt: b2, as: b2-until-60000}
  - {at: 1m100ms, do: pin, on: b2, hostname: web1.b3.example.com, to: b2, dry_run: first}
  - {at: 1m1s500ms, fault: disk-full, bolt: b1, until: 1m26s78ms}
  - {at: 1m17s860ms, do: remove, on: b3, bolt: b2, cut: b2-until-60000, dry_run: first}
  - {at: 5m25s, do: repair, activate: false}
  - {at: 5m40s, do: repair, activate: false}
  - {at: 5m55s, do: repair, activate: false}
