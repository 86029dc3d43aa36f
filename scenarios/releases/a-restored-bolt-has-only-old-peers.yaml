name: a restored bolt has only old peers
about: The only other member has gone back a release, and cannot say that a token was used.
seed: 110000458
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: mark, bolt: b1, as: theft-60000}
  - {at: 1m1s, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 1m4s, do: remove, on: b3, bolt: b4, recovery: true}
  - {at: 1m34s392ms, do: make-token, on: b3, as: t7x95392, hostnames: t7x95392-*, uses: 1, ttl: 2m}
  - {at: 1m35s392ms, do: backup, bolt: b3, as: at-95392}
  - {at: 1m35s777ms, do: enrol-with, enrollment_token: t7x95392, hostname: "t7x95392-8-{n}.b3.example.com", envoys: 1, via: b2}
  - {at: 1m45s763ms, do: downgrade, bolts: b2}
  - {at: 2m28s, do: restore, bolt: b3, backup: at-95392, keep_config: false}
  - {at: 2m58s, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 2m58s, do: remove, on: b3, bolt: b4, recovery: true}
  - {at: 3m20s307ms, do: enrol-with, enrollment_token: t7x95392, hostname: "t7x95392-9-{n}.b3.example.com", envoys: 1}
  - {at: 3m25s307ms, do: repair, activate: true}
  - {at: 3m40s307ms, do: repair, activate: true}
  - {at: 3m55s307ms, do: repair, activate: true}
expect:
  - {finally: {on: b3, serves: 4}}
