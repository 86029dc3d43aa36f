name: a removed machine that a cut-off primary serves
about: A promoted standby removes a machine, which the primary serves until it hears of that. The standby's list need not have it.
seed: 35007
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: make-token, on: b1, as: spent-60000, hostnames: spent-60000-*, dry_run: first}
  - {at: 21s, do: enroll-with, enrollment_token: spent-60000, hostname: spent-60000-first.b1.example.com, via: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 1m10ms, fault: isolate, bolts: b1, until: 1m30s443ms}
  - {at: 1m7s600ms, do: promote, on: b2, without_copy: false}
  - {at: 1m11s348ms, do: publish, on: b2, says: fix at 60000}
  - {at: 1m11s493ms, do: enroll-with, enrollment_token: spent-60000, hostname: spent-60000-second.b1.example.com, via: b2}
  - {at: 1m11s698ms, do: take-out, on: b2, envoy: web1.b1.example.com}
  - {at: 1m12s101ms, do: enroll, on: b2, hostname: web2.b1.example.com}
  - {at: 1m19s962ms, do: read-failures, on: b2}
  - {at: 1m19s962ms, do: read-envoys, on: b2, sort: reachability, descending: true, source: fanout, limit: 40, pages: 12, cursor: earlier}
  - {at: 1m57s, do: return, on: b1, bolt: b1}
  - {at: 1m59s, do: rebalance, on: b2}
  - {at: 2m7s, do: repair, activate: true}
  - {at: 2m22s, do: repair, activate: true}
  - {at: 2m37s, do: repair, activate: true}
