name: a removal counts a machine that has just arrived
about: The machine is not yet in the copy of the fleet of the bolt that is removed.
seed: 770352
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: reassign, on: b1, envoy: web1.b3.example.com, from: b3, to: b1}
  - {at: 1m19s237ms, do: reassign, on: b2, envoy: web1.b3.example.com, from: b1, to: b4}
  - {at: 1m20s698ms, do: mark, bolt: b4, as: b4-until-80698}
  - {at: 1m21s444ms, do: remove, on: b4, bolt: b3, dry_run: first}
  - {at: 1m32s594ms, do: remove, on: b3, bolt: b4, cut: b4-until-80698, recovery: true, dry_run: first}
  - {at: 3m35s, do: repair, activate: false}
  - {at: 3m50s, do: repair, activate: false}
  - {at: 4m5s, do: repair, activate: false}
