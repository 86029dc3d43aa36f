name: a held machine is renamed and another takes its hostname
about: >-
  The hold stays with the renamed machine, so the release of the other one must not end it.
catches: hold-keeps-its-former-hostname
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 50s, do: hold, on: b1, envoy: web1.b1.example.com}
  - {at: 1m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 90s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 2m, do: release, on: b3, envoy: web1.b1.example.com}
  - {at: 130s, do: publish, on: b2, says: two}
  - {at: 4m, do: release, on: b3, envoy: db1.b2.example.com}
expect:
  - {at: 230s, expect: {envoy: db1.b2.example.com, applied: one}}
  - {finally: {envoy: db1.b2.example.com, applied: two}}
