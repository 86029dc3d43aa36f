name: a silent bolt lists a removed machine under its former hostname
about: >-
  b1 falls silent before a heartbeat tells that the machine has left it. The machine is renamed and then removed, and
  the last fleet of b1 must not bring it back into the lists.
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 1m, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 1m4ms, fault: power-cut, bolt: b1, until: 12m}
  - {at: 2m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 3m, do: take-out, on: b3, envoy: db1.b2.example.com}
  - {at: 4m, id: soon, do: show-envoy, on: b3, machine: web1.b1.example.com, source: local}
  - {at: 11m, id: later, do: show-envoy, on: b3, machine: web1.b1.example.com, source: local}
expect:
  - {finally: {answer: soon, is: [ANSWERS_MISSING]}}
  - {finally: {answer: later, is: [ANSWERS_MISSING]}}
