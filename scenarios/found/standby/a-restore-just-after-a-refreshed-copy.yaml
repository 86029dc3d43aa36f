name: a restore just after a refreshed copy
about: >-
  After an order, b2 refreshes its copy of b1's fleet by a heartbeat that it has asked for. The last regular heartbeat
  still announces the fleet of the backup, so only the later one tells the restored b1 that it has lost machines.
seed: 147000465
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 43s673ms, fault: keep-image, bolt: b1, as: b1-at-60760}
  - {at: 59s, do: make-token, on: b1, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 1m}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: "*", uses: 1, ttl: 1d}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b1.example.com", envoys: 4, via: b1}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web3.b2.example.com, hostname: web1.b1.example.com}
  - {at: 1m484ms, do: remove, on: b2, bolt: b2}
  - {at: 1m760ms, fault: old-image, bolt: b1, image: b1-at-60760}
  - {at: 2m8s, do: repair, activate: false}
  - {at: 2m23s, do: repair, activate: false}
  - {at: 2m38s, do: repair, activate: false}
