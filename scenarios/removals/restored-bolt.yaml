name: a restore reopens nothing
about: >-
  After a backup, a token is revoked, another is spent, one machine is removed and one replaced. The bolt is restored, and
  gets all of that back from its peers.
rules: [EN-2, EN-7, PL-19, PL-104]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: make-token, on: b2, as: leaked, hostnames: "*", uses: 5}
  - {at: 20s, do: make-token, on: b2, as: single, hostnames: "*"}
  - {at: 25s, do: backup, bolt: b2, as: night}
  - {at: 30s, do: revoke-token, on: b1, enrollment_token: leaked}
  - {at: 31s, do: enroll-with, enrollment_token: single, hostname: first.b2.example.com}
  - {at: 32s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 33s, do: take-out, on: b2, envoy: web2.b2.example.com, replace: true}
  - {at: 35s, do: enroll, on: b2, hostname: web2.b2.example.com}
  - {at: 60s, do: restore, bolt: b2, backup: night, data_lost: true}
  - {at: 61s, do: enroll-with, enrollment_token: leaked, hostname: thief.b1.example.com}
  - {at: 61s, do: enroll-with, enrollment_token: single, hostname: second.b2.example.com}
settle: 60s
expect:
  - finally: {on: b2, serves: 2}
  - finally: {envoy: thief.b1.example.com, refused: [VOUCHER_REFUSED]}
  - finally: {envoy: first.b2.example.com, served_by: b2}
  - finally: {envoy: second.b2.example.com, refused: [VOUCHER_REFUSED]}
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}
