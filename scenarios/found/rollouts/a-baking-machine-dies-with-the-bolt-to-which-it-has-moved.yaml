name: a baking machine dies with the bolt to which it has moved
about: After the takeover, the last report of that bolt no longer holds the rollout.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 60s}}
  - {at: 70s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 105s, fault: power-cut, bolt: b2}
  - {at: 105s, fault: agent-crash, envoys: web1.b1.example.com}
  - {at: 4m, do: takeover, on: b1, bolt: b2}
  - {at: 5m, do: rollout-skip, on: b1, bolt: b2}
  - {at: 15m, do: rollout-status, on: b1}
expect:
  - {at: 15m, expect: {on: b1, rollout: halted}}
