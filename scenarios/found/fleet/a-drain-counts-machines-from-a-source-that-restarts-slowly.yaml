name: a drain counts machines from a source that restarts slowly
about: Two machines are on their way to b1. Their source is linked again, and takes over five seconds to repeat that.
catches: drain-forgets-a-slow-source
seed: 644000175
bolts: {count: 2, tier1: 5s, tier2: 30s, checkin: 60s, costs: {connection: 1500000us, checkin: 18181us, report: 18181us, enrollment: 90909us, adoption: 272727us, catalog: 272727us}, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 6m10s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 15, hostname: "crowd{n}.b1.example.com"}
  - {at: 30s, do: enroll, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 1m577ms, do: enroll, on: b2, envoys: 4, hostname: "slow60577-{n}.b2.example.com"}
  - {at: 1m590ms, fault: power-cut, bolt: b2, until: 1m29s659ms}
  - {at: 1m3s577ms, do: rebalance, on: b1, rate: 1}
  - {at: 1m4s82ms, do: rebalance-order, on: b1, order: stop}
  - {at: 1m20s728ms, fault: agent-restart, envoys: "*"}
  - {at: 1m37s642ms, do: drain, on: b2, bolt: b2, rate: 50}
  - {at: 1m39s554ms, do: take-out, on: b2, envoy: crowd5.b1.example.com}
  - {at: 1m44s905ms, do: drain, on: b1, bolt: b1, rate: 50, to: b1}
  - {at: 1m45s405ms, do: switch-off-drained, on: b1, bolt: b1, until: 2m18s}
  - {at: 1m55s264ms, do: takeover, on: b1, bolt: b2}
  - {at: 1m59s613ms, do: follow-advice}
  - {at: 2m59ms, do: drain, on: b1, bolt: b2, rate: 50}
  - {at: 2m219ms, do: drain-status, on: b2, bolt: b2}
  - {at: 2m1s661ms, fault: slow, bolt: b2, speed: 0.01%, until: 2m18s}
  - {at: 2m2s87ms, fault: restart, bolt: b2}
  - {at: 2m7s447ms, do: drain-status, on: b1, bolt: b1}
  - {at: 2m48s, do: return, on: b2, bolt: b2}
  - {at: 3m18s, do: drain-order, on: b2, bolt: b1, order: activate}
  - {at: 3m18s, do: drain-order, on: b2, bolt: b2, order: activate}
  - {at: 3m23s, do: repair, activate: false}
  - {at: 3m38s, do: repair, activate: false}
  - {at: 3m53s, do: repair, activate: false}
