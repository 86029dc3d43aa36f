name: a token is made, and another revoked, as the disk fills
about: Both orders are refused. The list then shows neither the new token nor the revocation.
seed: 1
bolts: {count: 2, tier1: 30s}
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: make-token, on: b2, as: old, hostnames: "*"}
  - {at: 20s, fault: disk-full, bolt: b1, until: 40s}
  - {at: 20s, fault: disk-full, bolt: b2, until: 40s}
  - {at: 20s, do: make-token, on: b1, as: new, hostnames: "*"}
  - {at: 20s, do: revoke-token, on: b2, enrollment_token: old}
  - {at: 25s, do: list-tokens, on: b1}
