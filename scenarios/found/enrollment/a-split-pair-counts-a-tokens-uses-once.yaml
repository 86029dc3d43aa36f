name: a split pair counts a token's uses once
about: A third bolt lists the tokens while it reaches both a primary and its standby, which do not reach each other.
seed: 1444
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: none, journal: 64MiB}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m, do: drain, on: b1, bolt: b2, rate: 50, dry_run: first}
  - {at: 1m1s635ms, fault: partition, groups: [[b2], [b1]], until: 1m11s829ms}
  - {at: 1m9s986ms, do: list-tokens, on: b3, dry_run: true}
  - {at: 3m52s, do: drain-order, on: b2, bolt: b2, order: activate, dry_run: first}
  - {at: 3m57s, do: repair, activate: true}
  - {at: 4m12s, do: repair, activate: true}
  - {at: 4m27s, do: repair, activate: true}
