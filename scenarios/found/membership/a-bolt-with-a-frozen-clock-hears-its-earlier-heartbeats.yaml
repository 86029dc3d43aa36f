name: a bolt with a frozen clock hears its earlier heartbeats
about: They are dated after its start, so it shows itself as a duplicate for a while, which the manual admits.

seed: 122015634
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m27s499ms, fault: clock-freeze, bolt: b1, until: 3m54s498ms}
  - {at: 1m27s633ms, fault: crash-loop, bolt: b1, every: 2s, until: 1m50s638ms}
  - {at: 2m21s994ms, fault: partition, groups: [[b1, b2, b4], [b3]], until: 3m11s77ms}
  - {at: 2m44s732ms, fault: partition, groups: [[b1, b3], [b2, b4]], until: 3m44s691ms}
  - {at: 2m44s747ms, fault: disk-full, bolt: b1, until: 3m8s95ms}
  - {at: 6m24s, do: repair, activate: true}
  - {at: 6m39s, do: repair, activate: true}
  - {at: 6m54s, do: repair, activate: true}
