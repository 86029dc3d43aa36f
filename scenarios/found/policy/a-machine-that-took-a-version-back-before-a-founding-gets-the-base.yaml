name: a machine that took a version back before a founding gets the base
about: Its mark is of the standalone server, and it never runs its catalog. It still gets the base while a later rollout is halted.
catches: taken-back-machine-gets-no-base
seed: 692
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 6m10s
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 45s, do: set-authors, on: b1, keys: [anna, dan, erin], need: 2}
  - {at: 56s551ms, do: publish-crates, on: b1, says: ports, lines: [{match: web6.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [none.*], bake: 15s}, {share: 25%, bake: 20s}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: "*"}}
  - {at: 1m50s827ms, do: grow, bolt: b1}
  - {at: 1m51s327ms, do: found, on: b1}
  - {at: 1m52s327ms, do: admit, bolts: b2, by: b1}
  - {at: 3m15s, do: publish-crates, on: b1, says: ports, lines: [{match: web6.b1.example.com, port: 8003, crates: [web]}, {match: web1.b1.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, now: true}
  - {at: 3m45s, fault: agent-crash, envoys: "*", until: 4m14s947ms}
  - {at: 3m45s, do: publish-crates, on: b2, says: ports, lines: [{match: web6.b1.example.com, port: 8004, crates: [web]}, {match: web1.b1.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 4m54s947ms, do: rollout-status, on: b1}
  - {at: 4m54s947ms, do: publish-crates, on: b2, says: ports, lines: [{match: web6.b1.example.com, port: 8005, crates: [web]}, {match: web1.b1.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 5, now: true}
  - {at: 5m4s947ms, do: publish-crates, on: b1, says: ports, lines: [{match: web6.b1.example.com, port: 8006, crates: [web]}, {match: web1.b1.example.com, port: 8006, crates: [web]}, {match: "*", port: 8006, crates: [web]}], edition: 6, plan: {waves: [{match: [web1.b1.example.com]}, rest]}, now: true}
  - {at: 5m24s947ms, do: publish-crates, on: b1, says: ports, lines: [{match: web6.b1.example.com, port: 8006, crates: [web]}, {match: web1.b1.example.com, port: 8007, crates: [web]}, {match: "*", port: 8006, crates: [web]}], edition: 7, plan: {waves: [rest]}}
  - {at: 5m34s947ms, fault: partition, groups: [[b2], [b1, b3, b4]], until: 6m5s588ms}
  - {at: 5m37s582ms, do: rollout-halt, on: b2}
  - {at: 6m45s588ms, do: rollout-status, on: b1}
  - {at: 6m50s588ms, do: repair, activate: true}
  - {at: 7m5s588ms, do: repair, activate: true}
  - {at: 7m20s588ms, do: repair, activate: true}
