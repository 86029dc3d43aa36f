name: a revocation that a restore has undone stays lost after an upgrade
about: No bolt of the earlier release has kept it, so the upgraded bolt cannot know of it.
bolts: {count: 2, tier1: 5s, checkin: 10s, release: ab8d57b0}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: make-token, on: b2, as: once, hostnames: late*, uses: 1, ttl: 1d}
  - {at: 21s, do: backup, bolt: b2, as: before}
  - {at: 22s, do: revoke-token, on: b2, enrollment_token: once}
  - {at: 30s, do: restore, bolt: b2, backup: before, keep_config: true}
  - {at: 50s, do: upgrade, bolts: b1}
  - {at: 70s, do: enrol-with, enrollment_token: once, hostname: "late{n}.b1.example.com", envoys: 1}
expect:
  - {finally: {envoy: late1.b1.example.com, served_by: b1}}
