name: a removed machine still calls
about: >-
  A machine is removed while it is off, and is switched on again later. Every bolt warns of it until its agent is stopped. Another
  one is stopped right after its removal, and nobody is warned.
rules: [EN-121]
bolts: {count: 2, tier1: 10s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2s, do: publish, on: b1, says: one}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-crash, envoys: "web1.*", until: 4m}
  - {at: 2m, do: take-out, on: b2, envoy: web1.b1.example.com}
  - {at: 2m, do: take-out, on: b2, envoy: web2.b1.example.com}
  - {at: 2m25s, fault: agent-crash, envoys: "web2.*"}
  - {at: 7m, fault: agent-crash, envoys: "web1.*"}
expect:
  - {at: 3m55s, expect: {on: b1, check: enrollments, is: ok}}
  - {at: 6m, expect: {on: b1, check: enrollments, is: warning}}
  - {at: 6m, expect: {on: b2, check: enrollments, is: warning}}
  - finally: {on: b1, check: enrollments, is: ok}
  - finally: {on: b2, check: enrollments, is: ok}
settle: 16m
