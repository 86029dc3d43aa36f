name: reload of a primary that waits to start
about: A primary confirms a reload while it waits for its standby. It then refuses the patterns of server.yaml, and has to use the other settings all the same.
seed: 1
bolts: {count: 2, tier1: 5s, tier2: 30s, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one}}, b2: {standalone: false}}}
settle: 4m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, fault: partition, groups: [[b1], [b2]], until: 50s}
  - {at: 33s, fault: crash, bolt: b1, until: 35s}
  - {at: 34s, do: claim, bolt: b1, patterns: ["db*", "*.b1.example.com"]}
  - {at: 36s, do: set-intervals, bolt: b1, tier1: 3s, tier2: 30s}
