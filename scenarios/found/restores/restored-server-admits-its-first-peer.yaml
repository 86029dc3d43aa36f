name: a restored server admits its first peer
about: The restore has lost a removal. The server had no peer to wait for, so no check warns.
seed: 55228
catches: simultaneous-enrollments-overspend-token
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 7, hostname: "web{n}.b1.example.com"}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 2m}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t4x60001-*, uses: 1, ttl: 2m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b1.example.com", envoys: 2, via: b1}
  - {at: 1m1ms, do: backup, bolt: b1, as: at-60001}
  - {at: 1m953ms, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 1m1s112ms, do: enroll-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b1.example.com", envoys: 1}
  - {at: 1m5s591ms, do: make-token, on: b1, as: t8x66591, hostnames: web7.b1.example.com, uses: 1, ttl: 2m}
  - {at: 1m5s922ms, do: invite, on: b1, as: queued-65922}
  - {at: 1m6s591ms, do: take-out, on: b1, envoy: web7.b1.example.com, replace: false, by_key: false}
  - {at: 1m6s922ms, fault: disk-slow, bolt: b1, by: 200ms, until: 1m7s922ms}
  - {at: 1m7s598ms, do: enroll-with, enrollment_token: t8x66591, hostname: web7.b1.example.com, via: b1, reinstalled: true}
  - {at: 1m9s304ms, do: make-token, on: b1, as: t9x70304, hostnames: t9x70304-*, uses: 1, ttl: 1m}
  - {at: 1m10s304ms, do: backup, bolt: b1, as: at-70304}
  - {at: 1m12s372ms, do: take-out, on: b1, envoy: web7.b1.example.com, replace: false, by_key: false}
  - {at: 1m13s431ms, do: restore, bolt: b1, backup: at-70304, keep_config: true, data_lost: true}
  - {at: 1m54s261ms, fault: power-cut, bolt: b1, until: 3m12s528ms}
  - {at: 3m36s232ms, do: grow, bolt: b1}
  - {at: 3m36s232ms, do: invite, on: b1, as: queued-216232}
  - {at: 3m36s732ms, do: found, on: b1}
  - {at: 3m37s232ms, fault: disk-slow, bolt: b1, by: 200ms, until: 3m38s232ms}
  - {at: 3m37s732ms, do: admit, bolts: b2, by: b1}
  - {at: 4m15s, do: repair, activate: false}
  - {at: 4m30s, do: repair, activate: false}
  - {at: 4m45s, do: repair, activate: false}
