name: a removal that ab8d57b0 calls refused is carried out
about: The owner stores the removal and crashes before its answer.

seed: 119000608
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enrol, on: b1, envoys: 7, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m2ms, do: downgrade, bolts: b3}
  - {at: 1m2s943ms, fault: disk-read-only, bolt: b2, until: 1m7s788ms}
  - {at: 1m5s143ms, do: take-out, on: b3, envoy: db7.b1.example.com, dry_run: first}
  - {at: 1m6s722ms, fault: crash-at-write, bolt: b1, moment: before-write, until: 1m37s}
  - {at: 1m37s, do: upgrade, bolts: b3}
  - {at: 2m12s, do: repair, activate: true}
  - {at: 2m27s, do: repair, activate: true}
  - {at: 2m42s, do: repair, activate: true}
expect:
  - {finally: {envoy: db7.b1.example.com, refused: [ENVOY_REMOVED]}}
