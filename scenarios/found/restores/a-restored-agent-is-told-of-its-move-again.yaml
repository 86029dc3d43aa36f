name: a restored agent is told of its move again
about: A version has been published since the move, and the slow target lacks it.
seed: 107004035
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 11, hostname: "crowd{n}.b1.example.com"}
  - {at: 1m13s644ms, do: publish, on: b1, says: load-73644}
  - {at: 1m13s801ms, fault: agent-keep-image, envoys: "*.b1.example.com", as: agents-at-95677}
  - {at: 1m29s160ms, do: reassign, on: b1, envoy: crowd9.b1.example.com, from: b1, to: b2}
  - {at: 1m31s53ms, fault: slow, bolt: b2, speed: 0.01%, until: 2m20s}
  - {at: 1m34s897ms, do: rebalance, on: b2, rate: 50}
  - {at: 1m35s677ms, fault: agent-old-image, envoys: "*.b1.example.com", copy: agents-at-95677}
  - {at: 1m37s634ms, do: publish, on: b1, says: load-97634}
  - {at: 1m37s658ms, do: drain, on: b2, bolt: b2, rate: 2}
  - {at: 3m20s, do: drain-order, on: b2, bolt: b2, order: activate}
  - {at: 3m25s, do: repair, activate: true}
  - {at: 3m40s, do: repair, activate: true}
  - {at: 3m55s, do: repair, activate: true}
