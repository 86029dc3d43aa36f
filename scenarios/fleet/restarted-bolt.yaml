name: a restarted bolt
about: >-
  A bolt with 600 envoys is restarted, as for an upgrade. Within seconds all agents have opened their lines again, spread
  over the time that the bolt had told, so a push reaches them long before their next check-ins.
rules: [EV-13, CV-13]
bolts: {count: 2, tier1: 5s, checkin: 10m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: first}
  - {at: 30s, do: enroll, on: b1, envoys: 600, hostname: "web{n}.b1.example.com"}
  - {at: 1500s, fault: stop, bolt: b1, until: 1503s}
  - {at: 1530s, do: edit, envoys: web7.b1.example.com}
  - {at: 1531s, do: push, on: b2, envoys: web7.b1.example.com}
expect:
  - {at: 1499s, expect: {envoy: web7.b1.example.com, drift: none}}
  - {at: 1540s, expect: {envoy: web7.b1.example.com, drift: changed}}
  - finally: {on: b1, busiest_second: 100, since: 1500s}
  - finally: {that: every envoy served}
settle: 15m
