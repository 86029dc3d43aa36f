name: a restored bolt gets back what came after its last heartbeat
about: A peer has refreshed its copy of a fleet since the last heartbeat. The restored bolt takes that version, and not the one of the heartbeat.
catches: restored-fleet-ends-at-the-heartbeat
seed: 115001630
network: {latency: 50us..100us, between: 40ms..150ms}
bolts: {count: 2, tier1: 30s, tier2: 1m, checkin: 4s, each: {b2: {segment: far, standalone: false}, b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}}}
settle: 5m46s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1m, dry_run: first}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: t4x60001-*, uses: 3, ttl: 1d}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 2, via: b2}
  - {at: 1m1ms, do: backup, bolt: b2, as: at-60001}
  - {at: 1m3s12ms, do: enroll-with, enrollment_token: t1x60000, hostname: "other-3-{n}.b2.example.com", envoys: 1, via: b1}
  - {at: 1m41s229ms, do: pin, on: b1, hostname: web6.b1.example.com, to: b1}
  - {at: 1m41s230ms, do: enroll, on: b1, hostname: web6.b1.example.com}
  - {at: 2m1s904ms, do: make-token, on: b1, as: t12x122904, hostnames: "*", uses: 5, ttl: 2m}
  - {at: 2m2s904ms, do: rename-with, enrollment_token: t12x122904, envoys: web5.b1.example.com, hostname: t12x122904-renamed.b2.example.com}
  - {at: 2m6s787ms, do: restore, bolt: b2, backup: at-60001, keep_config: false, data_lost: true}
  - {at: 4m5s, do: repair, activate: false}
  - {at: 4m20s, do: repair, activate: false}
  - {at: 4m35s, do: repair, activate: false}
