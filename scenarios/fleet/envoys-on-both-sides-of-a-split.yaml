name: envoys on both sides of a split
about: >-
  A spanner falls into two halves. Agents that reach their bolt are served as ever; those whose bolt is on the other side
  keep their place, and nobody there takes them, for nobody said that their bolt is dead. New ones get in where the owner
  of their hostname is.
rules: [PL-9, PL-10, EN-5]
bolts: {count: 4, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 10, hostname: "near{n}.b1.example.com"}
  - {at: 60s, do: enroll, on: b1, envoys: 10, hostname: "far{n}.b1.example.com", beside: b3}
  - {at: 120s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 400s}
  - {at: 200s, do: enroll, on: b3, hostname: new1.b4.example.com}
  - {at: 200s, do: enroll, on: b3, hostname: new1.b2.example.com}
expect:
  - {at: 399s, expect: {on: b1, serves: 20}}
  - {at: 399s, expect: {on: b1, counts: {offline: 10}}}
  - {at: 399s, expect: {envoy: new1.b4.example.com, served_by: b4}}
  - {at: 399s, expect: {envoy: new1.b2.example.com, served_by: nobody}}
  - finally: {envoy: new1.b2.example.com, served_by: b2}
  - finally: {on: b1, counts: {envoys: 20, offline: 0}}
  - finally: {that: every envoy served}
