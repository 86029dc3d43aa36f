name: a successor founds and leaves a spanner of its own
about: The spanner that it was meant for still lists it as a member.
seed: 106000567
catches: start-waits-for-dead-bolts
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m11s226ms, do: leave, bolt: b2, successor: b5, dry_run: first}
  - {at: 1m13s79ms, fault: crash-at-effect, bolt: b3, number: 147, until: 2m37s378ms}
  - {at: 1m24s732ms, fault: power-cut, bolt: b5, until: 2m18s106ms}
  - {at: 3m57s769ms, do: found, on: b5}
  - {at: 4m32s351ms, do: leave, bolt: b5}
  - {at: 5m2s, do: admit, bolts: b5, by: b3}
  - {at: 5m22s, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 5m52s, fault: stop, bolt: b2}
  - {at: 5m54s, fault: restart, bolt: b1}
  - {at: 5m54s, fault: restart, bolt: b3}
  - {at: 5m54s, fault: restart, bolt: b4}
  - {at: 5m57s, do: repair, activate: true}
  - {at: 6m12s, do: repair, activate: true}
  - {at: 6m27s, do: repair, activate: true}
exercise: [repair, doctor]
