name: a dead bolt, and its return
about: >-
  A bolt dies for good as it seems, and an operator says so: its agents turn to the bolts of their fallback list and are
  adopted there. When the machine is found after all, it takes nobody back by itself; once it says that it has returned,
  a rebalance brings its envoys home.
rules: [PL-10, PL-16]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b3, envoys: 40, hostname: "web{n}.b3.example.com"}
  - {at: 120s, fault: power-cut, bolt: b3, until: 400s}
  - {at: 180s, do: takeover, on: b1, bolt: b3, id: dead}
  - {at: 500s, do: return, on: b2, bolt: b3, id: back}
  - {at: 530s, do: rebalance, on: b1}
expect:
  - {at: 399s, expect: {that: every envoy served}}
  - {at: 499s, expect: {on: b3, serves: 0}}
  - {at: 499s, expect: {on: b1, sees: b3, marked: [fenced]}}
  - finally: {answer: dead, is: [fenced]}
  - finally: {answer: back, is: [returned]}
  - finally: {on: b3, serves: 40}
  - finally: {that: every envoy served}
