name: a held start reads the clock anew
about: The clock of a primary is corrected while its start waits for the standby. The bolt must not go on from the time at which its process began.
seed: 40421
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 1m45s868ms, fault: clock-freeze, bolt: b1, until: 4m21s554ms}
  - {at: 2m19s242ms, fault: disk-full, bolt: b1, until: 2m21s315ms}
  - {at: 2m19s242ms, do: pin, on: b1, hostname: web2.b1.example.com, to: b3}
  - {at: 2m25s618ms, fault: isolate, bolts: b1, until: 3m39s908ms}
  - {at: 3m27s29ms, fault: clock-drift, bolt: b3, ppm: 39705, until: 3m27s960ms}
  - {at: 3m34s817ms, fault: pause, bolt: b1, until: 5m58s}
  - {at: 6m33s, do: repair, activate: true}
  - {at: 6m48s, do: repair, activate: true}
  - {at: 7m3s, do: repair, activate: true}
