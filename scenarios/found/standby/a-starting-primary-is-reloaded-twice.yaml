name: a starting primary is reloaded twice
about: The first reload must not turn off the sync that the second has turned on.

seed: 125000030
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: take-out, on: b1, envoy: web1.b2.example.com}
  - {at: 1m21ms, fault: crash, bolt: b1, until: 1m31s363ms}
  - {at: 1m23s577ms, fault: crash-at-write, bolt: b2, moment: after-sync, until: 2m30s}
  - {at: 1m34s96ms, do: mark, bolt: b1, as: b1-until-94096}
  - {at: 1m34s246ms, do: claim, bolt: b1, patterns: ["*.b1.example.com", "*.b1.example.net"]}
  - {at: 1m38s632ms, do: set-sync, bolt: b1, sync: one}
  - {at: 2m55s, do: return, on: b1, bolt: b1}
  - {at: 2m55s, do: reseed, on: b1}
  - {at: 2m55s, do: reseed, on: b2}
  - {at: 2m55s48ms, do: reseed, on: b1}
  - {at: 3m5s, do: repair, activate: true}
  - {at: 3m20s, do: repair, activate: true}
  - {at: 3m35s, do: repair, activate: true}
