name: a standalone standby loses its database after its primary has moved
about: Its old invite names the old address, so the operator joins it again without one.
seed: 34322
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m21s48ms, fault: move, bolts: b1}
  - {at: 1m42s955ms, fault: crash, bolt: b1, until: 1m59s825ms}
  - {at: 1m48s177ms, do: promote, on: b2}
  - {at: 2m5s96ms, fault: lose-disk, bolt: b2, until: 2m16s18ms}
  - {at: 2m30s, do: set-sync, bolt: b1, sync: none}
  - {at: 2m54s, do: return, on: b1, bolt: b1}
  - {at: 2m54s, do: join, bolt: b2, with: for-b2, retry: 5s}
  - {at: 3m4s, do: repair, activate: false}
  - {at: 3m19s, do: repair, activate: false}
  - {at: 3m34s, do: repair, activate: false}
