name: license of a liar
about: >-
  One bolt has many more envoys than its own license allows, as one that lies about its count would. It weighs no more than
  that license for the others, which count the whole fleet and still let their own envoys in.
rules: [LI-13]
bolts:
  count: 3
  tier1: 5s
  checkin: 10s
  nodes: 60
  license_mode: aggregate
  each: {b3: {nodes: 10, license_mode: local}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 30, hostname: "a{n}.b1.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b1, to: b3}
  - {at: 150s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 200s, do: enroll, on: b1, envoys: 45, hostname: "b{n}.b1.example.com"}
expect:
  - {at: 50s, expect: {on: b2, counted: 30}}
  - {at: 190s, expect: {on: b3, serves: 30}}
  - {at: 190s, expect: {on: b2, counted: 10}}
  - finally: {on: b1, serves: 45}
  - finally: {on: b2, counted: 55}
  - finally: {on: b3, license: blocked}
  - finally: {that: every envoy served}
settle: 5m
