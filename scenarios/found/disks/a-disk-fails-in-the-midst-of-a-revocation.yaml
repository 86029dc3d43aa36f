name: a disk fails in the midst of a revocation
about: The revocation is on disk and waits for the standby when the next write fails. The answer must not say that nothing was changed.
seed: 34050
catches: entry-lacks-first-argument
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 2m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "other-2-{n}.b2.example.com", envoys: 4, via: b1}
  - {at: 1m, fault: isolate, bolts: b2, until: 2m3s261ms}
  - {at: 1m1ms, do: revoke-token, on: b1, enrollment_token: t1x60000, by_text: false, digits: 64}
  - {at: 1m11s64ms, fault: disk-read-only, bolt: b1, until: 2m54s581ms}
  - {at: 4m43s, do: return, on: b1, bolt: b2}
  - {at: 4m48s, do: rebalance, on: b1}
  - {at: 4m53s, do: repair, activate: false}
  - {at: 5m8s, do: repair, activate: false}
  - {at: 5m23s, do: repair, activate: false}
