name: drain with target crash half way
about: >-
  A bolt hands all its envoys over while one of the targets dies and comes back, and while the bolt itself is restarted.
rules: [DR-1, DR-3]
bolts: {count: 3, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 200, hostname: "web{n}.b1.example.com"}
  - {at: 120s, do: drain, on: b2, bolt: b1, rate: 5, id: drain}
  - {at: 130s, fault: crash, bolt: b3, until: 160s}
  - {at: 140s, fault: restart, bolt: b1}
expect:
  - finally: {answer: drain, is: [drain]}
  - finally: {that: every envoy served}
  - {at: 119s, expect: {on: b1, serves: 200}}
  - {always: {on: b2, sees: b1, marked: [draining]}, from: 130s}
  - {within: 5m after heal, expect: {on: b1, serves: 0}}
settle: 10m
