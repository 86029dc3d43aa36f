name: a restored bolt compares its removals, and its peer dies before a heartbeat
about: It has caught up, so it need not warn when it later misses a removal.
seed: 43
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 1m12s737ms}
  - {at: 1m8s, do: promote, on: b2, dry_run: first}
  - {at: 1m9s, do: enroll, on: b2, hostname: twice60000.b1.example.com}
  - {at: 1m13s238ms, fault: keep-image, bolt: b1, as: b1-at-76711}
  - {at: 1m16s711ms, fault: old-image, bolt: b1, image: b1-at-76711}
  - {at: 1m16s779ms, fault: crash-at-write, bolt: b2, moment: before-sync, until: 1m24s955ms}
  - {at: 1m21s742ms, fault: isolate, bolts: b1, until: 1m39s209ms}
  - {at: 1m26s14ms, do: take-out, on: b2, envoy: web1.b1.example.com}
  - {at: 1m51s, fault: restart, bolt: b1}
  - {at: 1m57s737ms, do: take-out, on: b2, envoy: twice60000.b1.example.com, by_key: true, dry_run: first}
  - {at: 2m14s, do: return, on: b1, bolt: b1}
  - {at: 2m14s, do: return, on: b1, bolt: b1, dry_run: first}
  - {at: 2m16s, do: rebalance, on: b2, dry_run: first}
  - {at: 2m24s, do: repair, activate: false}
  - {at: 2m39s, do: repair, activate: false}
  - {at: 2m54s, do: repair, activate: false}
