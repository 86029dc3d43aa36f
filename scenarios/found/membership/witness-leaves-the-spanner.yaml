name: a witness leaves the spanner
about: When a witness of a journal leaves, the next member is told the newest entry, although no other is written.
seed: 2884
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 3m8s, do: leave, bolt: b2, dry_run: first}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}
  - {at: 3m43s, do: repair, activate: true}
