name: a token is revoked while its maker cannot write
about: The bolt that was asked revokes it instead.
settle: 90s
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: make-token, on: b3, as: t, hostnames: "*"}
  - {at: 30s, fault: disk-full, bolt: b3, until: 150s}
  - {at: 60s, do: revoke-token, on: b1, enrollment_token: t, by_text: true}
  - {at: 65s, do: revoke-token, on: b1, enrollment_token: t, by_text: true}
  - {at: 80s, do: enroll-with, enrollment_token: t, hostname: x.b1.example.com, via: b1}
  - {at: 151s, fault: restart, bolt: b3}
expect:
  - finally: {envoy: x.b1.example.com, refused: [VOUCHER_REFUSED]}
