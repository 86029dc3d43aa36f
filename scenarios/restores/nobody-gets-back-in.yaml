name: a restore lets nobody back in
about: >-
  After a backup, a machine and the only other bolt are removed, and a token and an invite are revoked. No peer is left to
  tell the restored bolt of that, so it has to keep what its replaced data knew.
rules: [BK-106]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: make-token, on: b1, as: leaked, hostnames: "*", uses: 5}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: invite, on: b1, as: bound, ttl: 1h, for: b3}
  - {at: 25s, do: backup, bolt: b1, as: night}
  - {at: 28s, fault: isolate, bolts: b2, until: 200s}
  - {at: 30s, do: remove, on: b1, bolt: b2}
  - {at: 40s, do: revoke-token, on: b1, enrollment_token: leaked}
  - {at: 41s, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 42s, do: revoke, on: b1, invite: bound}
  - {at: 60s, do: restore, bolt: b1, backup: night}
  - {at: 70s, do: enroll-with, enrollment_token: leaked, hostname: thief.b1.example.com}
  - {at: 70s, do: join, bolt: b3, via: b1, with: bound, id: late}
settle: 60s
expect:
  - {at: 65s, expect: {on: b1, members: [b1]}}
  - finally: {answer: late, is: [TOKEN_REVOKED]}
  - finally: {on: b1, serves: 1}
  - finally: {envoy: thief.b1.example.com, refused: [VOUCHER_REFUSED]}
  - finally: {envoy: web1.b1.example.com, refused: [ENVOY_REMOVED]}
