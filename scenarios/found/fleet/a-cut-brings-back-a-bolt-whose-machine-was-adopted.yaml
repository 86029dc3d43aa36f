name: a cut brings back a bolt whose machine was adopted
about: The dry run of a removal counts a machine as waiting that the bolt which the cut brings back still lists.
seed: 109000580
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m19s626ms, do: mark, bolt: b1, as: b1-until-79626}
  - {at: 1m19s854ms, do: remove, on: b1, bolt: b3}
  - {at: 1m19s995ms, do: admit, bolts: b3, by: b1}
  - {at: 1m23s151ms, do: remove-signed, on: b2, bolt: b1, cut: b1-until-79626, via: b2, dry_run: first}
  - {at: 2m23s, do: repair, activate: true}
  - {at: 2m38s, do: repair, activate: true}
  - {at: 2m53s, do: repair, activate: true}
