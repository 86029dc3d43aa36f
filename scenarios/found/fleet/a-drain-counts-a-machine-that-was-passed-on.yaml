name: a drain counts a machine that was passed on
about: The bolt that passed the machine on is off. The one that served it last is linked, and cannot confirm that offer.
seed: 101100468
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 1m2s319ms, do: pin, on: b4, hostname: web1.b1.example.com, to: b2}
  - {at: 1m3s282ms, fault: lost-answer, envoys: "*", until: 1m44s157ms, says: placed}
  - {at: 1m3s419ms, do: rebalance, on: b4, rate: 50}
  - {at: 1m3s581ms, do: rebalance-order, on: b2, order: stop, dry_run: first}
  - {at: 1m4s445ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3}
  - {at: 1m6s269ms, fault: stream-cut, to: b1, until: 2m6s634ms}
  - {at: 1m18s265ms, do: pin, on: b2, hostname: slow76265-4.b2.example.com, to: b3}
  - {at: 1m19s265ms, do: rebalance, on: b2, rate: 1}
  - {at: 1m43s863ms, fault: crash, bolt: b1, until: 1m55s363ms}
  - {at: 1m43s863ms, fault: crash, bolt: b2, until: 2m37s753ms}
  - {at: 1m54s460ms, fault: crash, bolt: b5, until: 2m46s870ms}
  - {at: 1m55s709ms, fault: power-cut, bolt: b3, until: 2m58s572ms}
  - {at: 2m31s17ms, fault: agent-restart, envoys: "*"}
  - {at: 2m33s967ms, fault: delay, by: 10ms..200ms, from: b1, until: 3m17s244ms}
  - {at: 2m40s12ms, do: enroll, on: b2, envoys: 4, hostname: "slow160012-{n}.b2.example.com"}
  - {at: 2m43s12ms, do: drain, on: b2, bolt: b2, rate: 1, dry_run: first}
  - {at: 6m1s, do: return, on: b2, bolt: b3}
  - {at: 6m6s, do: repair, activate: false}
  - {at: 6m21s, do: repair, activate: false}
  - {at: 6m36s, do: repair, activate: false}
