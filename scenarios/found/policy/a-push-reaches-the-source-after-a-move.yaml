name: a push reaches the source after a move
about: The target has chosen its machines before the move, and the source gets the order after it.
rules: [CV-13]
bolts: {count: 3, tier1: 2s, checkin: 1h}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, fault: delay, from: b3, to: b1, by: 3s, until: 80s}
  - {at: 30s, do: push, on: b3, envoys: "*"}
  - {at: 30s50ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
expect:
  - {at: 29s, expect: {envoy: web1.b1.example.com, runs: 1}}
  - {at: 70s, expect: {envoy: web1.b1.example.com, served_by: b2}}
  - {at: 70s, expect: {envoy: web1.b1.example.com, runs: 2}}
