name: a push comes during a rename
about: The agent has just started and has not run yet, so its first run answers the push.
seed: 4382
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 59s1ms, do: make-token, on: b2, as: t4x60001, hostnames: t4x60001-*, uses: 1, ttl: 1d, dry_run: first}
  - {at: 1m, do: push, on: b1, envoys: web1.*, dry_run: first}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web1.b2.example.com, hostname: t4x60001-renamed.b3.example.com}
  - {at: 3m44s, do: repair, activate: true}
  - {at: 3m59s, do: repair, activate: true}
  - {at: 4m14s, do: repair, activate: true}
