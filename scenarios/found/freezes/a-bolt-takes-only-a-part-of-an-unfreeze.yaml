name: a bolt takes only a part of an unfreeze
about: It does not accept the end of its own freeze from that bolt, and the answer names it.

seed: 124000164
catches: audit-misses-freezes-by-pattern
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b2: {accept: [b1]}}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m33s270ms, do: freeze, on: b3, pattern: web3.b1.example.com, for: 15s}
  - {at: 1m33s313ms, do: freeze, on: b2, pattern: web1.*}
  - {at: 1m34s629ms, do: unfreeze, on: b3}
  - {at: 3m, do: enroll, on: b1, hostname: web3.b1.example.com}
  - {at: 3m47s, do: repair, activate: false}
  - {at: 4m2s, do: repair, activate: false}
  - {at: 4m17s, do: repair, activate: false}
