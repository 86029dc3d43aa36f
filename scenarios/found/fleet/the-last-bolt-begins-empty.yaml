name: the last bolt begins empty
about: The only member loses its database. The operator founds a spanner anew, which takes the machines in.
seed: 770541
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m14s726ms, do: remove, on: b1, bolt: b2}
  - {at: 1m25s367ms, fault: lose-disk, bolt: b1, until: 2m1s310ms}
  - {at: 2m51s, do: repair, activate: false}
  - {at: 3m6s, do: repair, activate: false}
  - {at: 3m21s, do: repair, activate: false}
