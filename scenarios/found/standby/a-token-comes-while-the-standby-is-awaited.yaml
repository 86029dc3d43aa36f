name: a token comes while the standby is awaited
about: The primary stores the token of another bolt all the same, since it is news only once.
catches: token-is-not-stored-without-standby
bolts: {count: 3, tier1: 5s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: partition, groups: [[b1], [b2]], until: 70s}
  - {at: 31s, do: invite, on: b1, as: unused}
  - {at: 50s, do: make-token, on: b3, as: late, hostnames: web1.b1.example.com, uses: 1, ttl: 1d}
