name: a machine signs off just after it was got back
about: The restored bolt forgets it again, and has lost nothing.
seed: 92200240
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: app, hostnames: "app-{id}.cloud.b2.example.com", uses: 5, dry_run: first}
  - {at: 14s, fault: cloud-group, until: 1m42s, enrollment_token: app, size: 2, every: 2s, boot: 20s, lifetime: 120s, killed: 100%/120s}
  - {at: 59s2ms, do: make-token, on: b2, as: t5x60002, hostnames: t5x60002-*, uses: 1, ttl: 2m}
  - {at: 1m2ms, do: backup, bolt: b2, as: at-60002}
  - {at: 1m17s491ms, do: restore, bolt: b2, backup: at-60002, keep_config: true}
expect:
  - {at: 79s, expect: {envoys: "app-*", forgotten: true, at_least: 1}}
