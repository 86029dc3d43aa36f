name: a restarted bolt stops asking for its past fleet
about: Its peers have its present fleet before it can fetch the earlier one.
catches: past-fleet-is-sought-for-ever
seed: 780000229
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, stale_after: 40s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 2m31s991ms, fault: one-way, from: b3, to: b2, until: 3m17s606ms}
  - {at: 2m33s588ms, fault: one-way, from: b2, to: b1, until: 2m38s46ms}
  - {at: 2m36s29ms, do: pin, on: b2, hostname: web2.b2.example.com, to: b1, dry_run: first}
  - {at: 2m36s268ms, do: rebalance, on: b2, rate: 1}
  - {at: 2m38s790ms, fault: restart, bolt: b2}
  - {at: 4m48s, do: drain-order, on: b3, bolt: b2, order: activate}
  - {at: 4m53s, do: repair, activate: false}
  - {at: 5m8s, do: repair, activate: false}
  - {at: 5m23s, do: repair, activate: false}
