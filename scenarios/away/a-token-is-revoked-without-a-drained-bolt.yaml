name: a token is revoked without a drained bolt
about: A vacant bolt lets no machine in, so the revocation is confirmed without it.
bolts: {count: 3}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 30s, do: make-token, on: b1, as: t, hostnames: "*.example.com", uses: 5}
  - {at: 1m, do: drain, on: b1, bolt: b3}
  - {at: 61s, do: switch-off-drained, on: b1, bolt: b3, until: 5m}
  - {at: 3m, id: rv, do: revoke-token, on: b1, enrollment_token: t}
expect:
  - finally: {answer: rv, is: [token-revoked], confirmed: true}
