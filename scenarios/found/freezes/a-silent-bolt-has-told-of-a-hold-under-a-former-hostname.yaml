name: a silent bolt has told of a hold under a former hostname
about: >-
  b1 falls silent before it can say that the held machine has left it by a rename. A release of the former name must
  not end the hold.
catches: silent-bolt-names-a-hold
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 35s, do: hold, on: b1, envoy: web1.b1.example.com}
  - {at: 90s, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b2.example.com}
  - {at: 90s200ms, fault: power-cut, bolt: b1, until: 4m}
  - {at: 3m, id: nobody, do: release, on: b3, envoy: web1.b1.example.com}
  - {at: 5m, do: release, on: b3, envoy: db1.b2.example.com}
expect:
  - {finally: {answer: nobody, is: [ENVOY_UNKNOWN]}}
