name: a bolt that has left refuses a dry run of a resume
about: A bolt has left during a halted rollout. It refuses the dry run of a resume as it refuses the order.
seed: 99204957
catches: dry-halt-skips-write-check
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 55s593ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web2.b2.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 25%}, rest], bake: 16s, tolerate: 2}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: web1.*}, dry_run: first}
  - {at: 1m385ms, do: drain, on: b4, bolt: b4}
  - {at: 2m9s172ms, do: leave, bolt: b4}
  - {at: 2m21s932ms, do: tend-rollout, on: b4, halted: resume, dry_run: first}
  - {at: 3m51s, do: leave, bolt: b4}
  - {at: 3m56s, do: repair, activate: false}
  - {at: 4m11s, do: repair, activate: false}
  - {at: 4m26s, do: repair, activate: false}
