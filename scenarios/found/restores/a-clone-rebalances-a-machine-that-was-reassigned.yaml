name: a clone rebalances a machine that was reassigned
about: Both orders give the same placement, and the later one says why the machine is there.

seed: 122014852
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 38s, fault: agent-crash, envoys: web2.b3.example.com, until: 5m56s}
  - {at: 1m14s202ms, do: repoint, on: b3, bolt: b2, to: nowhere:1530}
  - {at: 1m14s895ms, fault: clone, bolt: b3, as: clone-74895}
  - {at: 1m16s28ms, do: repoint, on: b3, bolt: b1, to: b1:1530, dry_run: first}
  - {at: 1m17s404ms, fault: power-cut, bolt: clone-74895}
  - {at: 1m23s749ms, do: reassign, on: b2, envoy: web2.b3.example.com, from: b3, to: b1, dry_run: first}
  - {at: 1m50s537ms, fault: partition, groups: [[b1, b2, b4, b5], [b3]], until: 5m56s}
  - {at: 3m46s602ms, fault: heal}
  - {at: 5m29s16ms, do: pin, on: b1, hostname: web2.b3.example.com, to: b1, dry_run: first}
  - {at: 5m29s479ms, do: rebalance, on: b1, rate: 50, dry_run: first}
  - {at: 5m56s1ms, fault: power-cut, bolt: clone-74895}
  - {at: 6m31s, do: repair, activate: true}
  - {at: 6m46s, do: repair, activate: true}
  - {at: 7m1s, do: repair, activate: true}
