name: an older unfinished version is served after a lost disk
about: >-
  The only content of version 3 is lost with the disk of b3, so b3 serves version 2, whose rollout is unfinished too. It
  fetches that version only after it has caught up, and has to halt it all the same.
catches: restore-halts-only-the-newest-version
seed: 289
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 3m43s, do: publish, on: b1, says: first}
  - {at: 3m48s, do: publish, on: b3, says: second, plan: {waves: [{canaries: 1}, rest], bake: 5m}}
  - {at: 4m285ms, fault: disk-slow, by: 3s, until: 4m2s609ms, bolt: b1}
  - {at: 4m285ms, fault: disk-slow, by: 3s, until: 4m2s609ms, bolt: b2}
  - {at: 4m286ms, do: publish, on: b3, says: third, plan: {waves: [{canaries: 1}, rest], bake: 30s}}
  - {at: 4m2s509ms, fault: lose-disk, bolt: b3, until: 4m6s581ms}
  - {at: 4m52s737ms, do: repair, activate: true}
  - {at: 5m22s737ms, do: repair, activate: true}
