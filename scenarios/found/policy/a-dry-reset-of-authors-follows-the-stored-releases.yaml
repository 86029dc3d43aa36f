name: a dry reset of authors follows the stored releases
about: The list of the pin has turned authors off since. The dry run of the reset has to say so, as the order does.
seed: 55246
catches: machine-without-line-is-applied
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m31s261ms, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan, erin], need: 1, anew: true}
  - {at: 1m32s581ms, do: set-authors, on: b2, keys: [], need: 0, old: enough, dry_run: first}
  - {at: 1m34s261ms, do: reset-authors, on: b2, dry_run: first}
  - {at: 2m33s, do: repair, activate: true}
  - {at: 2m48s, do: repair, activate: true}
  - {at: 3m3s, do: repair, activate: true}
