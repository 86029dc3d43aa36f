name: a removed bolt is asked to enroll a machine that it had
about: A peer that has not heard of the removal must not get the old placement.
seed: 113000086
catches: former-bolts-tokens-unlisted
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 1, via: b1}
  - {at: 1m, do: mark, bolt: b1, as: theft-60000}
  - {at: 1m867ms, fault: disk-fsync, bolt: b2, until: 2m6s}
  - {at: 1m1s, do: remove, on: b4, bolt: b1, recovery: true, dry_run: first}
  - {at: 1m47s962ms, fault: disk-slow, bolt: b4, by: 100ms, until: 1m50s962ms}
  - {at: 1m48s240ms, do: make-token, on: b4, as: t9x109240, hostnames: web1.b1.example.com, uses: 1, ttl: 1d, dry_run: first}
  - {at: 1m49s240ms, do: take-out, on: b4, envoy: web1.b1.example.com, replace: false, by_key: false}
  - {at: 1m49s539ms, fault: partition, groups: [[b4], [b1, b2, b3]], until: 2m6s}
  - {at: 1m50s233ms, do: enroll-again, enrollment_token: t9x109240, envoys: web1.b1.example.com, via: b2}
  - {at: 2m36s, do: remove, on: b4, bolt: b1, recovery: true}
  - {at: 2m36s, do: remove, on: b4, bolt: b3, recovery: true, dry_run: first}
  - {at: 2m41s, do: repair, activate: true}
  - {at: 2m56s, do: repair, activate: true}
  - {at: 3m11s, do: repair, activate: true}
