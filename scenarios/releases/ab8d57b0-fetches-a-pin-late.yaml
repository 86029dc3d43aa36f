name: ab8d57b0 fetches a pin late
about: It has taken the author to be behind, and keeps to the exchange that it has put off for that reason.
seed: 139001339
bolts: {count: 3, tier1: 30s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {release: ab8d57b0, standalone: false}, b3: {release: ab8d57b0}}}
settle: 6m10s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 1m12s911ms}
  - {at: 1m5s288ms, do: upgrade, bolts: b2, takes: 966ms}
  - {at: 1m9s, do: enrol, on: b2, hostname: twice60000.b1.example.com, dry_run: first}
  - {at: 1m34s859ms, do: pin, on: b1, hostname: db1.b1.example.com, to: b3, dry_run: first}
  - {at: 3m22s, do: return, on: b1, bolt: b1}
  - {at: 4m32s, do: repair, activate: false}
  - {at: 4m47s, do: repair, activate: false}
  - {at: 5m2s, do: repair, activate: false}
expect:
  - {finally: {on: b3, owner_of: db1.b1.example.com, is: b3}}
