name: a token of an earlier release raises no warning
about: >-
  A founder of 0.4.0 does not note which bolts its token names, so nobody warns of that token. One that it makes after
  its upgrade, while it is still alone, is warned of at both bolts until it is renewed. Both then go back to 0.4.0 on
  the same data, where the token lets a machine in.
rules: [GR-8]
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {release: 0.4.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: make-token, on: b1, as: old, hostnames: "db*.b1.example.com", uses: 5, ttl: 30d}
  - {at: 5s, do: upgrade, bolts: b1}
  - {at: 10s, do: make-token, on: b1, as: new, hostnames: "{id}.b1.example.com", uses: 5, ttl: 30d}
  - {at: 12s, do: admit, bolts: b2, by: b1}
  - {at: 31s, do: make-token, on: b2, as: renewed, hostnames: "{id}.b1.example.com", uses: 5, ttl: 30d}
  - {at: 45s, do: downgrade, bolts: [b1, b2], release: 0.4.0}
  - {at: 60s, do: enroll-with, enrollment_token: renewed, hostname: "{id}"}
expect:
  - {at: 30s, expect: {on: b1, check: token addresses, is: warning}}
  - {at: 30s, expect: {on: b2, check: token addresses, is: warning}}
  - {at: 40s, expect: {on: b1, check: token addresses, is: ok}}
  - finally: {on: b1, serves: 1}
