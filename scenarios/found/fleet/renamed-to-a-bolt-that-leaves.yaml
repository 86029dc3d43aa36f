name: a machine is renamed to a bolt that leaves at that moment
about: The fallback list is just being signed anew. The machine gets the one before it, and so finds a bolt that adopts it.
seed: 35352
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b3, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 1d, dry_run: first}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: "*", uses: 2, ttl: 1d}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b3.example.com", envoys: 3}
  - {at: 1m, do: leave, bolt: b2, successor: b4, dry_run: first}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web1.b3.example.com, hostname: t4x60001-renamed.b2.example.com}
  - {at: 2m15s, do: admit, bolts: b4, by: b3}
  - {at: 2m35s, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 2m40s, do: repair, activate: true}
  - {at: 2m55s, do: repair, activate: true}
  - {at: 3m10s, do: repair, activate: true}
