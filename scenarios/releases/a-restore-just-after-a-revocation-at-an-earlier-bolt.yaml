name: a restore just after a revocation at an earlier bolt
about: >-
  Only the bolt that made the token had stored it, and had not told the others yet.
seed: 147001282
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: t4x60001-*, uses: 2, ttl: 2m}
  - {at: 1m1ms, do: backup, bolt: b2, as: at-60001}
  - {at: 1m34s862ms, do: revoke-token, on: b1, enrollment_token: t4x60001, by_text: false, digits: 64}
  - {at: 1m35s277ms, do: restore, bolt: b2, backup: at-60001, keep_config: true}
  - {at: 1m36s578ms, do: enrol-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b2.example.com", envoys: 1}
  - {at: 2m54s, do: repair, activate: true}
  - {at: 3m9s, do: repair, activate: true}
  - {at: 3m24s, do: repair, activate: true}
expect:
  - {finally: {envoy: t4x60001-5-1.b2.example.com, served_by: b2}}
