name: a removal is no loss of a bolt that left
about: A bolt is drained during a bake and leaves, and a machine of another is removed. The rollout finishes.
bolts: {count: 3, checkin: 30s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 120s, do: publish, on: b1, says: two, plan: {waves: [{match: [web1.b3.example.com]}, rest], bake: 5m}}
  - {at: 150s, do: drain, on: b1, bolt: b3}
  - {at: 160s, do: take-out, on: b1, envoy: web3.b1.example.com}
  - {at: 180s, do: leave, bolt: b3}
  - {at: 41m, do: rollout-status, on: b1}
expect:
  - {at: 40m, expect: {on: b1, rollout: finished}}
