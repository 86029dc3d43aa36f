name: a bolt with a frozen clock hears its earlier heartbeats
about: >-
  Each peer comes back with the last one of another life. They are dated after its start, so it shows itself as a
  duplicate for a while, which the manual admits.
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, fault: clock-freeze, bolt: b1, until: 4m}
  - {at: 27s, fault: isolate, bolts: b2, until: 60s}
  - {at: 28s, fault: crash, bolt: b1, until: 29s}
  - {at: 36s, fault: isolate, bolts: b3, until: 68s}
  - {at: 37s, fault: crash, bolt: b1, until: 38s}
  - {at: 45s, fault: isolate, bolts: b4, until: 76s}
  - {at: 46s, fault: crash, bolt: b1, until: 47s}
