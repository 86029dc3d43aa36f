name: a bolt with other authors holds a rollout
about: A bolt in reach follows another list of authors and never serves the candidate. The status names it.
seed: 98000092
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 1m3s927ms, do: admit, bolts: b3, by: b2, dry_run: first}
  - {at: 1m4s214ms, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 1m4s214ms, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan], need: 2}
  - {at: 1m28s616ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8004, crates: [web]}, {match: web1.b1.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [rest], tolerate: 50%}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8004;, after: 8s, envoys: web1.*}, dry_run: first}
  - {at: 2m58s, do: tend-rollout, on: b1, halted: resume, dry_run: first}
  - {at: 3m38s, do: tend-rollout, on: b1, halted: resume, dry_run: first}
  - {at: 4m18s, do: tend-rollout, on: b1, halted: resume}
  - {at: 4m23s, do: repair, activate: true}
  - {at: 4m38s, do: repair, activate: true}
  - {at: 4m53s, do: repair, activate: true}
