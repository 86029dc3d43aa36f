name: the report of a damaged disk is delayed by lost packets
about: The peer shows the damage once the stream has carried it.

seed: 127000256
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m9s27ms, fault: new-tls-key, bolt: b4}
  - {at: 1m29s149ms, fault: disk-rot, bolt: b3}
  - {at: 1m40s458ms, do: check-database, on: b3}
  - {at: 1m51s156ms, fault: loss, share: 38%, until: 2m46s541ms}
  - {at: 1m52s259ms, fault: partition, groups: [[b1, b2, b4], [b3]], until: 1m56s623ms}
  - {at: 2m2s31ms, do: check-database, on: b2}
  - {at: 2m49s500ms, do: repair}
  - {at: 2m54s, do: repair}
  - {at: 3m24s, do: repair, activate: true}
  - {at: 3m39s, do: repair, activate: true}
  - {at: 3m54s, do: repair, activate: true}
