name: a harmed machine skips the base
about: A machine keeps a harmful catalog across an immediate version. Its restarts must not count as drift under the base.
seed: 107004737
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 6, hostname: "web{n}.b3.example.com"}
  - {at: 59s663ms, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, staged: true, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: "*"}}
  - {at: 1m11s173ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8003, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 3, plan: {waves: [{canaries: 2}, {match: [web1.*]}, {match: [web1.*]}, rest], bake: 24s}, dry_run: first}
  - {at: 1m13s996ms, do: freeze, on: b3, pattern: web1.*}
  - {at: 1m14s67ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web1.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, now: true}
  - {at: 1m14s804ms, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8003, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 4, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 1m14s875ms, do: unfreeze, on: b4}
  - {at: 1m16s530ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, staged: true, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: "*"}, dry_run: first}
  - {at: 2m18s, do: tend-rollout, on: b2, halted: resume}
  - {at: 2m58s, do: tend-rollout, on: b2, halted: resume, dry_run: first}
  - {at: 3m38s, do: tend-rollout, on: b2, halted: resume, dry_run: first}
  - {at: 3m43s, do: repair, activate: false}
  - {at: 3m58s, do: repair, activate: false}
  - {at: 4m13s, do: repair, activate: false}
