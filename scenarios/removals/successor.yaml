name: a removal outlives the key of its bolt
about: >-
  A machine is off when it is removed. Its bolt then leaves in favor of a successor, which has no record of it. No bolt
  adopts the machine when it starts, and a token that was revoked at the first bolt stays revoked.
rules: [PL-19, EN-7]
bolts: {count: 4, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: make-token, on: b1, as: leaked, hostnames: "*"}
  - {at: 30s, fault: agent-crash, envoys: web1.b2.example.com, until: 100s}
  - {at: 35s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 36s, do: revoke-token, on: b2, enrollment_token: leaked}
  - {at: 50s, do: leave, bolt: b2, successor: b4}
  - {at: 110s, do: enroll-with, enrollment_token: leaked, hostname: thief.b3.example.com, via: b1}
settle: 90s
expect:
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED, BOLT_GONE]}
  - finally: {envoy: web1.b2.example.com, served_by: nobody}
  - finally: {envoy: thief.b3.example.com, refused: [VOUCHER_REFUSED]}
