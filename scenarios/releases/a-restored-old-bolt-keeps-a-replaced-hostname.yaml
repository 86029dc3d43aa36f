name: a restored old bolt keeps a replaced hostname
about: The earlier release forgets a replacement in a restore, so the reinstalled machine is refused.
seed: 110000902
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, each: {b3: {release: ab8d57b0}, b4: {release: ab8d57b0}, b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 59s1ms, do: make-token, on: b4, as: t4x60001, hostnames: t4x60001-*, uses: 1, ttl: 2m, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b4, as: t7x60002, hostnames: web1.b3.example.com, uses: 1, ttl: 30d, dry_run: first}
  - {at: 1m1ms, do: backup, bolt: b3, as: at-60001}
  - {at: 1m2ms, do: take-out, on: b3, envoy: web1.b3.example.com, replace: true, by_key: true, dry_run: first}
  - {at: 1m11s72ms, do: restore, bolt: b3, backup: at-60001, keep_config: false}
  - {at: 1m23s164ms, do: enrol-with, enrollment_token: t7x60002, hostname: web1.b3.example.com, via: b2, reinstalled: true}
  - {at: 2m39s, do: repair, activate: true}
  - {at: 2m54s, do: repair, activate: true}
  - {at: 3m9s, do: repair, activate: true}
expect:
  - {finally: {envoy: web2.b3.example.com, served_by: b3}}
  - {finally: {envoy: web1.b3.example.com, refused: [IDENTITY_CONFLICT]}}
