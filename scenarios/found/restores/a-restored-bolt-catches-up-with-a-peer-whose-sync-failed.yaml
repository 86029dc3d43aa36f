name: a restored bolt catches up with a peer whose sync failed
about: That peer has a later row on its disk, and does not know it.
seed: 780000174
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3], version: 0.10.0}
  - {at: 1m, fault: disk-fsync, bolt: b1, until: 2m48s}
  - {at: 1m2s121ms, fault: keep-image, bolt: b3, as: backup-b3-67360}
  - {at: 1m2s122ms, do: publish, on: b3, says: after backup-b3-67360, dry_run: first}
  - {at: 1m7s360ms, fault: isolate, bolts: b3, until: 1m36s328ms}
  - {at: 1m7s360ms, fault: old-image, bolt: b3, image: backup-b3-67360, notice: true}
  - {at: 1m12s990ms, fault: one-way, from: b3, to: b2, until: 2m3s351ms}
  - {at: 3m23s, do: repair, activate: true}
  - {at: 3m38s, do: repair, activate: true}
  - {at: 3m53s, do: repair, activate: true}
expect:
  - {at: 105s, expect: {on: b3, check: restore, is: ok}}
