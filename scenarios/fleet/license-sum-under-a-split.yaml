name: license sum under a split
about: >-
  Three bolts count the whole fleet against licenses for 40 envoys. Cut in two, each side goes on with the last counts it
  knows of the other, and both let a few in; together they overshoot. Once they hear each other again all see the same
  sum and nobody new gets in, while everyone that is enrolled is served on.
rules: [LI-15]
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 40}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 12, hostname: "a{n}.b1.example.com"}
  - {at: 20s, do: enroll, on: b3, envoys: 12, hostname: "a{n}.b3.example.com"}
  - {at: 100s, fault: partition, groups: [[b1, b2], [b3]], until: 300s}
  - {at: 150s, do: enroll, on: b1, envoys: 16, hostname: "b{n}.b1.example.com"}
  - {at: 150s, do: enroll, on: b3, envoys: 16, hostname: "b{n}.b3.example.com"}
  - {at: 400s, do: enroll, on: b2, hostname: "late.b2.example.com"}
expect:
  - {at: 95s, expect: {on: b2, counted: 24}}
  - {at: 280s, expect: {on: b1, counted: 40}}
  - {at: 280s, expect: {on: b3, counted: 40}}
  - {within: 60s after heal, expect: {on: b2, counted: 56}}
  - finally: {on: b1, license: blocked}
  - finally: {on: b3, license: blocked}
  - {at: 700s, expect: {on: b2, serves: 0}}
  - finally: {on: b1, serves: 28}
  - finally: {on: b3, serves: 28}
settle: 5m
