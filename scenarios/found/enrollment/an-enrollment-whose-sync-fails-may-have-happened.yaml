name: an enrollment whose sync fails may have happened
about: The record is on disk although the agent got STORAGE_UNCERTAIN. The agent gets its placement after the token has expired.
seed: 99205644
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 15s, each: {}}
settle: 3m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b3, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1m, dry_run: first}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 2, via: b2}
  - {at: 1m2ms, fault: disk-fsync, bolt: b2, until: 2m16s128ms}
  - {at: 3m2s, do: repair, activate: true}
  - {at: 3m17s, do: repair, activate: true}
  - {at: 3m32s, do: repair, activate: true}
