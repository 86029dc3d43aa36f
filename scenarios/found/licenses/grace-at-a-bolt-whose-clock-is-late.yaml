name: grace at a bolt whose clock is late
about: The fourteen days are counted by the bolt's own clock.
seed: 340
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {clock: -600000ms}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 45s, do: enroll, on: b1, envoys: 10, hostname: "full{n}.b1.example.com"}
  - {at: 2m25s, do: install-license, bolt: b1, alone: true, spare: 0}
  - {at: 4m18s, do: repair, activate: false}
  - {at: 4m33s, do: repair, activate: false}
  - {at: 4m48s, do: repair, activate: false}
