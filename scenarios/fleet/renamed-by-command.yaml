name: renamed by command
about: >-
  Machines get other hostnames with an operator's token and keep their keys: at their own bolt, and at the one that owns the new
  name. One never hears the answer and follows at its next check-in, one asks for a name that is taken. Old names are free again.
rules: [EN-4, HN-3]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: rename, on: b2, envoys: web1.b1.example.com, to: db1.b1.example.com}
  - {at: 40s, do: rename, on: b1, envoys: web2.b1.example.com, to: db2.b2.example.com}
  - {at: 45s, fault: lost-answer, envoys: web3.b1.example.com, says: enrolled, until: 130s}
  - {at: 50s, do: rename, on: b1, envoys: web3.b1.example.com, to: db3.b2.example.com}
  - {at: 60s, do: rename, on: b1, envoys: web4.b1.example.com, to: db2.b2.example.com}
  - {at: 140s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b1.example.com"}
expect:
  - {at: 70s, expect: {envoy: web4.b1.example.com, refused: [IDENTITY_CONFLICT]}}
  - finally: {envoy: db1.b1.example.com, served_by: b1}
  - finally: {envoy: db2.b2.example.com, served_by: b2}
  - finally: {envoy: db3.b2.example.com, served_by: b2}
  - finally: {envoy: web4.b1.example.com, served_by: b1}
  - finally: {on: b1, serves: 5}
settle: 2m
