name: an offer that came to nothing keeps no former hostname
about: >-
  b2 stores an offer too late, so the machine stays at b1, and is renamed there. b2 has to give the old name up, so
  that it can take another machine of that name.
catches: unused-offer-keeps-a-hostname
bolts: {count: 3, tier1: 5s, checkin: 20s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*", uses: 5, ttl: 30d}
  - {at: 59s, fault: disk-slow, bolt: b2, by: 8s, until: 62s}
  - {at: 1m, id: late, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 2m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b1.example.com}
  - {at: 3m, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 4m, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
expect:
  - {finally: {answer: late, is: [TARGET_UNAVAILABLE]}}
  - {finally: {envoy: web1.b1.example.com, served_by: b2}}
