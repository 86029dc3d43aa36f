name: a removed bolt passes no wave over its silent machine
about: The machine has gone to another bolt in the midst of its bake.

seed: 119006596
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 8s, each: {}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 36s, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web1.b5.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 50s, do: publish, on: b4, says: to be read}
  - {at: 57s825ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web2.b3.example.com, port: 8002, crates: [web]}, {match: web1.b5.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web1.*]}, {match: [web2.*]}, rest], bake: 32s}, leave_behind: true}
  - {at: 59s2ms, do: make-token, on: b5, as: t6x60002, hostnames: t6x60002-*, uses: 3, ttl: 1d}
  - {at: 1m, do: mark, bolt: b1, as: theft-60000}
  - {at: 1m, fault: agent-clone, envoys: web1.b3.example.com, until: 1m33s}
  - {at: 1m2ms, do: backup, bolt: b5, as: at-60002}
  - {at: 1m23ms, do: make-token, on: b4, as: t8x61023, hostnames: t8x61023-*, uses: 2, ttl: 1d}
  - {at: 1m100ms, do: take-out, on: b1, envoy: web1.b4.example.com}
  - {at: 1m352ms, do: take-out, on: b5, envoy: web1.b5.example.com, replace: true, by_key: false}
  - {at: 1m1s23ms, fault: crash, bolt: b4, until: 1m7s23ms}
  - {at: 1m2s332ms, do: mark, bolt: b2, as: theft-62332}
  - {at: 1m2s432ms, do: take-out, on: b2, envoy: web2.b3.example.com}
  - {at: 1m28s700ms, do: tend-rollout, on: b5, halted: resume}
  - {at: 2m744ms, do: enroll-with, enrollment_token: t8x61023, hostname: "t8x61023-9-{n}.b4.example.com", envoys: 1}
  - {at: 2m2s628ms, do: enroll-with, enrollment_token: t6x60002, hostname: "t6x60002-7-{n}.b1.example.com", envoys: 1}
  - {at: 2m3s, do: remove, on: b4, bolt: b1, recovery: true}
  - {at: 2m3s, do: remove, on: b4, bolt: b3, recovery: true}
  - {at: 2m3s, do: remove, on: b4, bolt: b2, recovery: true}
  - {at: 2m8s, do: repair, activate: true}
  - {at: 2m23s, do: repair, activate: true}
  - {at: 2m38s, do: repair, activate: true}
