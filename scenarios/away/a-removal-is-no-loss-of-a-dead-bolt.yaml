name: a removal is no loss of a dead bolt
about: A wave has fewer machines than were counted, because one was removed. The dead bolt's machines are all known.
bolts: {count: 2, checkin: 30s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 120s, do: publish, on: b1, says: two, plan: {waves: [{match: [web1.b1.example.com]}, rest], bake: 5m}}
  - {at: 150s, fault: power-cut, bolt: b2}
  - {at: 160s, do: take-out, on: b1, envoy: web3.b1.example.com}
  - {at: 270s, do: takeover, on: b1, bolt: b2}
  - {at: 400s, fault: restart, bolt: b1}
  - {at: 61m, do: rollout-status, on: b1}
expect:
  - {at: 60m, expect: {on: b1, rollout: finished}}
