name: a restored bolt gets back machines that have just left it
about: The copy of its fleet is a heartbeat old. When it sees them served elsewhere, it stops expecting them.
seed: 13
catches: sb-7-takes-nothing-back
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s886ms, fault: keep-image, bolt: b2, as: b2-at-115957}
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 54s57ms, fault: keep-image, bolt: b1, as: b1-at-61368}
  - {at: 1m1s368ms, fault: old-image, bolt: b1, image: b1-at-61368}
  - {at: 1m3s577ms, do: make-token, on: b1, as: behind-64077, hostnames: "*", uses: 3}
  - {at: 1m4s77ms, fault: crash, bolt: b2, until: 1m8s703ms}
  - {at: 1m8s603ms, fault: power-cut, bolt: b1, until: 1m34s716ms}
  - {at: 1m13s2ms, do: promote, on: b2}
  - {at: 1m46s588ms, fault: crash-loop, bolt: b1, every: 4s, until: 1m58s}
  - {at: 1m47s349ms, do: return, on: b1, bolt: b1}
  - {at: 1m49s349ms, do: rebalance, on: b2}
  - {at: 1m55s957ms, fault: old-image, bolt: b2, image: b2-at-115957}
  - {at: 2m7s349ms, do: enroll-with, enrollment_token: behind-64077, hostname: late64077.b1.example.com, via: b2}
  - {at: 2m23s, do: reseed, on: b1}
  - {at: 2m23s, do: reseed, on: b2}
  - {at: 2m33s, do: repair, activate: true}
  - {at: 2m48s, do: repair, activate: true}
  - {at: 3m3s, do: repair, activate: true}
