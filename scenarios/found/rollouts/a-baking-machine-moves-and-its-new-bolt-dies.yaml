name: a baking machine moves and its new bolt dies
about: The status names that bolt. Once it is skipped, the machine counts as silent.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 60s}}
  - {at: 70s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 105s, fault: power-cut, bolt: b2, until: 21m}
  - {at: 9m, do: rollout-status, on: b1}
  - {at: 10m, do: rollout-skip, on: b1, bolt: b2}
  - {at: 19m, do: rollout-status, on: b1}
expect:
  - {at: 9m, expect: {on: b1, check: rollout, is: warning}}
  - {at: 20m, expect: {on: b1, rollout: halted}}
