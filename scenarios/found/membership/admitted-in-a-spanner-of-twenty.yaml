name: a machine is admitted in a spanner of twenty
about: It asks one bolt of its list in each interval, and has not yet come back to one that has admitted it.
seed: 36151
bolts: {count: 20, tier1: 5s, tier2: 1m, checkin: 45s, each: {}}
settle: 5m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10, b11, b12, b13, b14, b15, b16, b17, b18, b19, b20], by: b1}
  - {at: 1m10s219ms, fault: isolate, bolts: b11, until: 1m14s219ms}
  - {at: 1m10s319ms, do: enroll, on: b11, hostname: stranger70219.b11.example.com}
  - {at: 1m13s219ms, fault: power-cut, bolt: b11}
  - {at: 2m29s, do: remove, on: b14, bolt: b11, recovery: true, dry_run: first}
  - {at: 3m15s219ms, do: admit-envoy, on: b17, envoy: stranger70219.b11.example.com}
  - {at: 4m35s219ms, do: admit-envoy, on: b9, envoy: stranger70219.b11.example.com, dry_run: first}
  - {at: 4m40s219ms, do: repair, activate: true}
  - {at: 4m55s219ms, do: repair, activate: true}
  - {at: 5m10s219ms, do: repair, activate: true}
