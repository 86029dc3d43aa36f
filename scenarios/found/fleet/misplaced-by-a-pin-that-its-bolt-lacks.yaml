name: a list by placement, while a bolt lacks a pin
about: The bolt that is called cannot store a pin, and takes a misplaced machine for a well placed one.
catches: filter-by-placement-is-left-to-peers
seed: 200
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: none, journal: 64MiB}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 1m34s834ms, fault: disk-read-only, bolt: b1, until: 2m8s}
  - {at: 1m49s66ms, do: pin, on: b2, hostname: web1.b1.example.com, to: b2}
  - {at: 1m50s735ms, do: read-envoys, on: b2, hostname: "*1*", misplaced: false, max_age: 0s, limit: 5, pages: 12, via: [b2, b2], gap: 100ms}
  - {at: 2m43s, do: repair, activate: false}
  - {at: 2m58s, do: repair, activate: false}
  - {at: 3m13s, do: repair, activate: false}
