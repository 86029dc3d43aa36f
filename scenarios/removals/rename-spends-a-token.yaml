name: a token that was spent on a rename stays spent after a restore
rules: [EN-2]
bolts: {count: 2, tier1: 2s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: old.b1.example.com}
  - {at: 20s, do: make-token, on: b1, as: single, hostnames: "*"}
  - {at: 21s, do: backup, bolt: b1, as: night}
  - {at: 22s, do: rename-with, enrollment_token: single, envoys: old.b1.example.com, hostname: new.b1.example.com}
  - {at: 45s, do: restore, bolt: b1, backup: night, data_lost: true}
  - {at: 50s, do: enroll-with, enrollment_token: single, hostname: late.b1.example.com}
settle: 60s
expect:
  - finally: {envoy: late.b1.example.com, refused: [VOUCHER_REFUSED]}
