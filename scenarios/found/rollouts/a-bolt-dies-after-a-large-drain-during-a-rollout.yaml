name: a bolt dies after a large drain during a rollout
about: >-
  More baking machines have left the bolt than its last report can name. The others are no unknown machines, so the
  rollout finishes without a skip.
bolts: {count: 3, tier1: 5s, checkin: 30s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 260, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [rest], bake: 1m}}
  - {at: 125s, do: drain, on: b2, bolt: b2, rate: 50, to: b3}
  - {at: 140s, fault: power-cut, bolt: b2}
  - {at: 250s, do: takeover, on: b1, bolt: b2}
expect:
  - {at: 320s, expect: {on: b3, rollout: finished}}
