name: a starting primary hears of the holds of other machines
about: The other bolt tells of them once, while the primary still waits for its standby.

seed: 122005797
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: none, journal: 2KiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m33s317ms, do: enroll, on: b2, envoys: 4, hostname: "slow93317-{n}.b2.example.com"}
  - {at: 2m5s125ms, do: vigo-hold, envoys: "*", for: 1h}
  - {at: 6m55s, fault: disk-read-only, bolt: b1, until: 8m24s}
  - {at: 6m57s, do: invite, on: b1, as: in-trouble}
  - {at: 7m25s907ms, do: all-views, on: b1}
  - {at: 7m36s393ms, do: show-bolt, on: b1, bolt: b2}
  - {at: 8m6s886ms, do: doctor, on: b2}
  - {at: 8m23s999ms, do: doctor, on: b1}
  - {at: 8m23s999ms, do: doctor, on: b2}
  - {at: 8m28s999ms, do: repair, activate: false}
  - {at: 8m43s999ms, do: repair, activate: false}
  - {at: 8m58s999ms, do: repair, activate: false}
