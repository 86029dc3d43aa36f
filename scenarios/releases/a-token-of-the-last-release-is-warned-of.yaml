name: a token of the last release is warned of
about: >-
  A founder that is still alone makes a token, and is upgraded. Both bolts warn that the token names too few of them,
  until it is renewed. Then both go back, and the renewed token lets a machine in.
rules: [GR-8]
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {release: 0.7.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: make-token, on: b1, as: new, hostnames: "{id}.b1.example.com", uses: 5, ttl: 30d}
  - {at: 5s, do: upgrade, bolts: b1}
  - {at: 12s, do: admit, bolts: b2, by: b1}
  - {at: 31s, do: make-token, on: b2, as: renewed, hostnames: "{id}.b1.example.com", uses: 5, ttl: 30d}
  - {at: 45s, do: downgrade, bolts: [b1, b2]}
  - {at: 60s, do: enroll-with, enrollment_token: renewed, hostname: "{id}"}
expect:
  - {at: 30s, expect: {on: b1, check: token addresses, is: warning}}
  - {at: 30s, expect: {on: b2, check: token addresses, is: warning}}
  - {at: 40s, expect: {on: b1, check: token addresses, is: ok}}
  - finally: {on: b1, serves: 1}
