name: a revoked token is used just after the upgrade
about: The last release has stored the revocation, and the upgraded bolt knows it from its first moment.
seed: 148008481
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: 0.7.0, standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1m, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b1, as: t4x60002, hostnames: t4x60002-*, uses: 5, ttl: 1m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b1.example.com", envoys: 1, via: b1}
  - {at: 1m2ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b1.example.com", envoys: 2}
  - {at: 1m2ms, do: revoke-token, on: b1, enrollment_token: t4x60002, by_text: false, digits: 64, dry_run: first}
  - {at: 1m998ms, do: enroll-with, enrollment_token: t4x60002, hostname: "t4x60002-5-{n}.b1.example.com", envoys: 1, via: b1}
  - {at: 1m38s514ms, do: upgrade, bolts: b1, takes: 9s268ms}
  - {at: 1m38s522ms, do: enroll-with, enrollment_token: t4x60002, hostname: "t4x60002-7-{n}.b1.example.com", envoys: 2, via: b1}
  - {at: 3m58s, do: repair, activate: true}
  - {at: 4m13s, do: repair, activate: true}
  - {at: 4m28s, do: repair, activate: true}
expect:
  - {never: {envoy: t4x60002-7-1.b1.example.com, served_by: b1}}
  - {never: {envoy: t4x60002-7-2.b1.example.com, served_by: b1}}
