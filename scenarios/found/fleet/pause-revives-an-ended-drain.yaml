name: a pause does not bring back a drain that is being ended
about: While activate is on its way to the disk, somebody pauses the drain. The bolt that was confirmed as active stays so.
bolts: {count: 2, tier1: 5s, checkin: 10s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: drain, on: b1, bolt: b1}
  - {at: 29s, fault: disk-slow, bolt: b1, by: 300ms, until: 32s}
  - {at: 30s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 30100ms, do: drain-order, on: b1, bolt: b1, order: pause}
settle: 1m
