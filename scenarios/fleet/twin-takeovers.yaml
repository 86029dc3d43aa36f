name: twin takeovers on two sides
about: >-
  A bolt dies, the others fall into two halves, and on both sides an operator takes it for dead. Each half adopts the
  agents that reach it and nobody is served twice; one return lifts both takeovers.
rules: [PL-10]
bolts: {count: 5, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 60s, do: enroll, on: b5, envoys: 10, hostname: "left{n}.b5.example.com", beside: b1}
  - {at: 60s, do: enroll, on: b5, envoys: 10, hostname: "right{n}.b5.example.com", beside: b3}
  - {at: 120s, fault: power-cut, bolt: b5, until: 500s}
  - {at: 121s, fault: partition, groups: [[b1, b2], [b3, b4, b5]], until: 400s}
  - {at: 180s, do: takeover, on: b1, bolt: b5, id: left}
  - {at: 180s, do: takeover, on: b4, bolt: b5, id: right}
  - {at: 560s, do: return, on: b2, bolt: b5, id: back}
expect:
  - {at: 399s, expect: {that: every envoy served}}
  - {at: 559s, expect: {on: b3, sees: b5, marked: [fenced]}}
  - finally: {answer: left, is: [fenced]}
  - finally: {answer: right, is: [fenced]}
  - finally: {answer: back, is: [returned]}
  - finally: {on: b3, sees: b5, not: [fenced]}
  - finally: {on: b5, serves: 0}
  - finally: {that: every envoy served}
