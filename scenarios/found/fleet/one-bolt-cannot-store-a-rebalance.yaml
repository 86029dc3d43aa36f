name: one bolt cannot store a rebalance
about: Its disk has filled up, which the dry run before the order could not know.
seed: 32521
bolts: {count: 2, tier1: 5s, tier2: 10s, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m233ms, fault: disk-full, bolt: b2, until: 1m54s305ms}
  - {at: 1m368ms, do: rebalance, on: b1, rate: 50, dry_run: first}
  - {at: 4m4s, do: repair, activate: true}
  - {at: 4m19s, do: repair, activate: true}
  - {at: 4m34s, do: repair, activate: true}
