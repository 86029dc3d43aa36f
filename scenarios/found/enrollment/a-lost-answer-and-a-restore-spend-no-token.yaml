name: a lost answer and a restore do not cost a machine its token
about: The restored bolt gets back the use of the token, but not the record. The machine asks again, and that use is its own.
seed: 32718
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 59s1ms, do: make-token, on: b3, as: t4x60001, hostnames: t4x60001-*, uses: 3, ttl: 1m, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b3, as: t6x60002, hostnames: t6x60002-*, uses: 1, ttl: 2m}
  - {at: 1m, fault: crash-at-effect, bolt: b2, number: 8, until: 1m7s364ms}
  - {at: 1m, do: reassign, on: b2, envoy: web2.b3.example.com, from: b3, to: b2}
  - {at: 1m1ms, do: backup, bolt: b3, as: at-60001}
  - {at: 1m2ms, do: rename-with, enrollment_token: t6x60002, envoys: web1.b2.example.com, hostname: t6x60002-renamed.b3.example.com}
  - {at: 1m4s280ms, do: restore, bolt: b3, backup: at-60001, keep_config: true, data_lost: true}
  - {at: 4m38s, do: repair, activate: true}
  - {at: 4m53s, do: repair, activate: true}
  - {at: 5m8s, do: repair, activate: true}
