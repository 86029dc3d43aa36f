name: moved envoys counted once
about: >-
  Envoys are drained from one bolt to another and one is handed back, while all count the whole fleet. Once it is quiet
  every bolt has the same sum, with each envoy in it once.
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 30, hostname: "a{n}.b1.example.com"}
  - {at: 100s, do: drain, on: b1, bolt: b1, to: b2, rate: 5}
  - {at: 200s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 210s, do: reassign, on: b3, envoy: a1.b1.example.com, from: b2, to: b1}
  - {at: 220s, fault: crash, bolt: b2, until: 240s}
expect:
  - {at: 95s, expect: {on: b3, counted: 30}}
  - finally: {on: b1, counted: 30}
  - finally: {on: b2, counted: 30}
  - finally: {on: b3, counted: 30}
  - finally: {on: b2, serves: 29}
  - finally: {that: every envoy served}
settle: 5m
