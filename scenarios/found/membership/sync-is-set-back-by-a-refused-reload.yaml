name: sync is set back by a refused reload
about: Overlapping patterns make every reload fail. The one that ends the wait for the standby takes effect, and so must the one that takes it back.
catches: refused-reload-ends-sync
seed: 99202804
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 4m25s850ms, do: set-sync, bolt: b1, sync: one}
  - {at: 4m44s570ms, fault: swizzle, bolts: [b1, b2, b3], until: 5m29s}
  - {at: 4m45s820ms, do: claim, bolt: b1, patterns: ["*.o[r-z]g", "*or*", "db9[-.a]west.org*", db9.west.org, d?-*, "*.b1.example.com"], dry_run: first}
  - {at: 5m5s196ms, do: set-sync, bolt: b1, sync: none, dry_run: first}
  - {at: 5m9s88ms, do: set-sync, bolt: b1, sync: one, dry_run: first}
  - {at: 5m54s, do: reseed, on: b1}
  - {at: 5m54s, do: reseed, on: b2}
  - {at: 5m54s, do: reseed, on: b1}
  - {at: 5m54s, do: reseed, on: b2}
  - {at: 5m54s, do: reseed, on: b1}
  - {at: 5m54s, do: reseed, on: b2}
  - {at: 6m4s, do: repair, activate: false}
  - {at: 6m19s, do: repair, activate: false}
  - {at: 6m34s, do: repair, activate: false}
