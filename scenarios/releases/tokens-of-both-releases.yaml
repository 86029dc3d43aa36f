name: tokens of both releases
about: >-
  A token of the last release keeps its count at each bolt. A new one has a total, to which the uses at an owner of the
  last release count, although that owner asks nobody. The maker then goes back with its list of tokens.
rules: [EN-2]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {release: 0.6.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: make-token, on: b3, as: old, hostnames: "old*.example.com"}
  - {at: 20s, do: make-token, on: b1, as: new, hostnames: "new*.example.com", uses: 101}
  - {at: 30s, do: enroll-with, enrollment_token: old, hostname: old1.b1.example.com}
  - {at: 35s, do: enroll-with, enrollment_token: old, hostname: old2.b2.example.com}
  - {at: 40s, do: enroll-with, enrollment_token: new, envoys: 100, hostname: "new{n}.b3.example.com", via: b3}
  - {at: 50s, do: enroll-with, enrollment_token: new, hostname: new.b1.example.com}
  - {at: 55s, do: enroll-with, enrollment_token: new, hostname: new.b2.example.com}
  - {at: 60s, do: enroll-with, enrollment_token: new, hostname: new.b3.example.com}
  - {at: 70s, do: downgrade, bolts: b1}
expect:
  - {finally: {envoy: old1.b1.example.com, served_by: b1}}
  - {finally: {envoy: old2.b2.example.com, served_by: b2}}
  - {finally: {envoy: new.b1.example.com, served_by: b1}}
  - {finally: {envoy: new.b2.example.com, refused: [VOUCHER_REFUSED]}}
  - {finally: {envoy: new.b3.example.com, served_by: b3}}
