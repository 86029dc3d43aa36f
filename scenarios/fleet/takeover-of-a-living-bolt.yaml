name: takeover of a bolt that is cut off but alive
about: >-
  A bolt is cut off with some of its agents, and the other side takes it for dead. Its agents there are adopted; those on
  its own side never notice. Back again it keeps the ones it has, takes no others, and knows who has gone.
rules: [PL-10, PL-16]
bolts: {count: 3, tier1: 5s, checkin: 10s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b3, envoys: 10, hostname: "near{n}.b3.example.com"}
  - {at: 60s, do: enroll, on: b3, envoys: 10, hostname: "far{n}.b3.example.com", beside: b1}
  - {at: 120s, fault: partition, groups: [[b1, b2], [b3]], until: 400s}
  - {at: 180s, do: takeover, on: b2, bolt: b3, id: dead}
  - {at: 450s, do: reassign, on: b1, envoy: far1.b3.example.com, from: b1, to: b3, id: offered}
expect:
  - {at: 399s, expect: {that: every envoy served}}
  - {at: 399s, expect: {envoy: near1.b3.example.com, served_by: b3}}
  - finally: {answer: dead, is: [fenced]}
  - finally: {on: b3, serves: 10}
  - finally: {that: every envoy served}
