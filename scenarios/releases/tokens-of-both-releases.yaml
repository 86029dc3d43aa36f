name: tokens of both releases
about: The count of a token is a total for the bolts of both releases, whichever has made it. The newer maker then goes back with its list of tokens.
rules: [EN-2]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {release: 0.7.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: make-token, on: b3, as: old, hostnames: "old*.example.com"}
  - {at: 20s, do: make-token, on: b1, as: new, hostnames: "new*.example.com", uses: 2}
  - {at: 30s, do: enroll-with, enrollment_token: old, hostname: old1.b1.example.com}
  - {at: 35s, do: enroll-with, enrollment_token: old, hostname: old2.b2.example.com}
  - {at: 40s, do: enroll-with, enrollment_token: new, hostname: new1.b3.example.com}
  - {at: 50s, do: enroll-with, enrollment_token: new, hostname: new.b1.example.com}
  - {at: 55s, do: enroll-with, enrollment_token: new, hostname: new.b2.example.com}
  - {at: 60s, do: enroll-with, enrollment_token: new, hostname: new2.b3.example.com}
  - {at: 70s, do: downgrade, bolts: b1}
expect:
  - {finally: {envoy: old1.b1.example.com, served_by: b1}}
  - {finally: {envoy: old2.b2.example.com, refused: [VOUCHER_REFUSED]}}
  - {finally: {envoy: new1.b3.example.com, served_by: b3}}
  - {finally: {envoy: new.b1.example.com, served_by: b1}}
  - {finally: {envoy: new.b2.example.com, refused: [VOUCHER_REFUSED]}}
  - {finally: {envoy: new2.b3.example.com, refused: [VOUCHER_REFUSED]}}
