name: an admitted joiner founds a spanner of its own
about: It restarted before the answer to its join. The others list it as a member, and rightly never hear it.
seed: 4560
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1m28s729ms, fault: delay, by: 200ms..2s, until: 4m46s701ms}
  - {at: 2m24s163ms, do: admit, bolts: b6, by: b3}
  - {at: 2m25s979ms, fault: restart, bolt: b6}
  - {at: 4m6s52ms, do: found, on: b6}
  - {at: 5m54s, do: repair, activate: true}
  - {at: 6m9s, do: repair, activate: true}
  - {at: 6m24s, do: repair, activate: true}
