name: a bolt dies after it has handed over a baking machine
about: >-
  Its last report counts the machine and its last fleet does not. The new bolt judges the machine, so the rollout goes
  on without an order.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b2.example.com]}, rest], bake: 60s}}
  - {at: 70s, do: reassign, on: b2, envoy: web1.b2.example.com, from: b2, to: b1}
  - {at: 105s, fault: power-cut, bolt: b2}
  - {at: 4m, do: takeover, on: b1, bolt: b2}
  - {at: 8m, do: rollout-status, on: b1}
expect:
  - {at: 8m, expect: {on: b1, rollout: finished}}
