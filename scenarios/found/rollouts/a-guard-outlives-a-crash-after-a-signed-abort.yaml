name: a guard outlives a crash after a signed abort
about: An agent dies after it has saved the signed abort and before it has saved its work. It still removes what was added.
catches: crash-loses-the-guard
seed: 99202113
bolts: {count: 4, tier1: 5s, tier2: 300s, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 5, hostname: "web{n}.b4.example.com"}
  - {at: 1m, do: publish-crates, on: b4, says: ports, lines: [{match: web6.b1.example.com, port: 8002, crates: [web, checks]}, {match: web1.b4.example.com, port: 8002, crates: [web, checks]}, {match: web2.b4.example.com, port: 8002, crates: [web, checks]}, {match: "*", port: 8002, crates: [web, checks]}], edition: 2}
  - {at: 1m8s74ms, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan], need: 1, dry_run: first}
  - {at: 2m53s, do: publish-crates, on: b4, says: ports, lines: [{match: web6.b1.example.com, port: 8005, crates: [web, checks]}, {match: web1.b4.example.com, port: 8005, crates: [web, checks]}, {match: web2.b4.example.com, port: 8005, crates: [web, checks]}, {match: "*", port: 8005, crates: [web, checks]}], edition: 5}
  - {at: 3m8s, do: publish-crates, on: b3, says: ports, lines: [{match: web6.b1.example.com, port: 8006, crates: [web, checks]}, {match: web1.b4.example.com, port: 8006, crates: [web, checks]}, {match: web2.b4.example.com, port: 8006, crates: [web, checks]}, {match: "*", port: 8006, crates: [web, checks]}], edition: 6, plan: {waves: [rest], bake: 10s, guard: 15s}}
  - {at: 3m23s607ms, fault: agent-crash-at-write, envoys: web1.*, number: 6, moment: after, until: 3m38s607ms}
  - {at: 3m26s89ms, fault: agent-crash-at-write, envoys: "*", number: 1, moment: after, until: 3m41s89ms}
  - {at: 3m27s35ms, fault: agent-crash-at-write, envoys: "*", number: 2, moment: before, until: 3m42s35ms}
  - {at: 3m38s, do: rollout-abort, on: b4}
  - {at: 3m43s, do: repair, activate: true}
  - {at: 3m58s, do: repair, activate: true}
  - {at: 4m13s, do: repair, activate: true}
