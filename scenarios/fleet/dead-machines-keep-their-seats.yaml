name: dead machines keep their seats
about: >-
  Six machines die and go through a maintenance, so they stay between two bolts. Three more enroll and never check in. Every bolt
  counts all of them, and refuses the twelfth machine. That refusal shows at every bolt, until a removal frees a seat for it.
rules: [QU-120, EN-120]
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 10}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 2s, do: publish, on: b1, says: one}
  - {at: 10s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 30s, fault: agent-crash, envoys: "web[1-6].*"}
  - {at: 60s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 70s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 75s, do: rebalance, on: b1}
  - {at: 80s, do: publish, on: b1, says: two}
  - {at: 89s, do: make-token, on: b2, as: new, hostnames: "new*", uses: 3}
  - {at: 90s, do: enroll-with, enrollment_token: new, envoys: 3, hostname: "new{n}.b2.example.com"}
  - {at: 90s, fault: agent-crash-at-write, envoys: "new*", number: 0, moment: after}
  - {at: 100s, do: enroll, on: b3, hostname: late.b3.example.com}
  - {at: 130s, fault: restart, bolt: b2}
  - {at: 150s, do: take-out, on: b3, envoy: web1.b1.example.com}
expect:
  - {at: 99s, expect: {on: b1, license: blocked}}
  - {at: 99s, expect: {on: b2, license: blocked}}
  - {at: 99s, expect: {on: b3, license: blocked}}
  - {at: 110s, expect: {on: b1, check: enrollments, is: warning}}
  - {at: 129s, expect: {on: b3, holds_of: b2, envoys: 3}}
  - {at: 135s, expect: {on: b2, counts: {envoys: 3, offline: 3}}}
  - finally: {envoy: late.b3.example.com, served_by: b3}
  - finally: {on: b1, check: enrollments, is: ok}
settle: 4m
