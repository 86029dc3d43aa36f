name: a token is revoked while its maker waits for its standby
about: The bolt that was asked revokes it instead.
settle: 90s
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {peers: {standby: b2, sync: one}}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: make-token, on: b3, as: t, hostnames: "*"}
  - {at: 30s, fault: stop, bolt: b2, until: 150s}
  - {at: 50s, do: make-token, on: b3, as: other, hostnames: "*"}
  - {at: 72s, do: revoke-token, on: b1, enrollment_token: t, by_text: true}
  - {at: 80s, do: enroll-with, enrollment_token: t, hostname: x.b1.example.com, via: b1}
expect:
  - finally: {envoy: x.b1.example.com, refused: [VOUCHER_REFUSED]}
