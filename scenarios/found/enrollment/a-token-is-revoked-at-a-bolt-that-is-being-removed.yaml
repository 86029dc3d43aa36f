name: a token is revoked at a bolt that is being removed
about: No other bolt hears of it, and the answer names them.

seed: 122007246
network: {latency: 1ms..20ms}
catches: dry-revoke-marks-token
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 59s1ms, do: make-token, on: b4, as: t4x60001, hostnames: t4x60001-*, uses: 3, ttl: 1m, dry_run: first}
  - {at: 1m, do: remove, on: b4, bolt: b3}
  - {at: 1m1ms, do: revoke-token, on: b3, enrollment_token: t4x60001, by_text: true, digits: 12, dry_run: first}
  - {at: 1m49s511ms, do: enroll-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b1.example.com", envoys: 1, via: b2}
  - {at: 2m14s, do: repair, activate: false}
  - {at: 2m29s, do: repair, activate: false}
  - {at: 2m44s, do: repair, activate: false}
