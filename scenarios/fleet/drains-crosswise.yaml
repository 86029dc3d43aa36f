name: drains crosswise
about: >-
  Two bolts are told to drain to each other at the same moment. Neither takes envoys while it is drained itself, so
  nobody moves; once one of them is activated the other is emptied.
bolts: {count: 2, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 40, hostname: "web{n}.b1.example.com"}
  - {at: 60s, do: enroll, on: b2, envoys: 40, hostname: "db{n}.b2.example.com"}
  - {at: 120s, do: drain, on: b1, bolt: b1, to: b2, rate: 5}
  - {at: 120s, do: drain, on: b2, bolt: b2, to: b1, rate: 5}
  - {at: 200s, do: drain-order, on: b1, bolt: b2, order: activate, id: activated}
expect:
  - finally: {that: every envoy served}
  - finally: {answer: activated, is: [drain]}
  - finally: {on: b1, serves: 0}
  - finally: {on: b2, serves: 80}
settle: 10m
