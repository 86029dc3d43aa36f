name: a rename takes runs along before the machine arrives
about: The target of a rename fetches the runs of a machine that it never gets to serve.
seed: 1544
bolts: {count: 5, tier1: 2s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m26s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 40s, do: publish, on: b4, says: before the authors}
  - {at: 59s1ms, do: make-token, on: b5, as: t4x60001, hostnames: "*", uses: 5, ttl: 1d, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b3, as: t5x60002, hostnames: "*", uses: 2, ttl: 2m, dry_run: first}
  - {at: 1m, do: mark, bolt: b4, as: theft-60000}
  - {at: 1m1ms, do: rename-with, enrollment_token: t4x60001, envoys: web3.b2.example.com, hostname: t4x60001-renamed.b5.example.com}
  - {at: 1m2ms, do: rename-with, enrollment_token: t5x60002, envoys: web3.b2.example.com, hostname: t5x60002-renamed.b3.example.com}
  - {at: 1m4s, do: remove, on: b3, bolt: b2, recovery: true, dry_run: first}
  - {at: 3m23s, do: remove, on: b3, bolt: b4, recovery: true, dry_run: first}
  - {at: 3m23s, do: remove, on: b3, bolt: b2, recovery: true, dry_run: first}
  - {at: 3m28s, do: repair, activate: true}
  - {at: 3m43s, do: repair, activate: true}
  - {at: 3m58s, do: repair, activate: true}
