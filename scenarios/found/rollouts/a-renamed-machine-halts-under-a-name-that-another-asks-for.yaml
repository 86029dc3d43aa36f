name: a renamed machine halts under a name that another asks for
about: The halt names the machine that has the hostname, and not the one that is refused it.

seed: 119007171
catches: restored-halts-nothing
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s844ms, fault: keep-image, bolt: b4, as: backup-b4-60000}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 37s, do: set-authors, on: b4, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 57s357ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web1.b3.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, rest], bake: 20s}, dry_run: first}
  - {at: 59s, do: make-token, on: b4, as: t1x60000, hostnames: t1x60000-*, uses: 5, ttl: 30d}
  - {at: 59s2ms, do: make-token, on: b2, as: t7x60002, hostnames: "*", uses: 5, ttl: 1m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 2}
  - {at: 1m, fault: old-image, bolt: b4, image: backup-b4-60000}
  - {at: 1m2ms, do: rename-with, enrollment_token: t7x60002, envoys: web1.b3.example.com, hostname: t1x60000-2-1.b2.example.com}
  - {at: 1m1s411ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 1m16s207ms}
  - {at: 2m45s, do: repair, activate: true}
  - {at: 3m, do: repair, activate: true}
  - {at: 3m15s, do: repair, activate: true}
