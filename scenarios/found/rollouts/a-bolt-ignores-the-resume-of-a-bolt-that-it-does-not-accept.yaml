name: a bolt ignores the resume of a bolt that it does not accept
about: The other bolts say that it holds the rollout, and why.

seed: 125000249
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {accept: [b2]}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 56s603ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web2.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1, bake: 10s}, {match: ["*.b5.example.com"]}, rest], tolerate: 50%}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 30s, envoys: "*"}}
  - {at: 1m49s604ms, do: tend-rollout, on: b5}
  - {at: 2m50s, do: repair, activate: true}
  - {at: 3m5s, do: repair, activate: true}
  - {at: 3m20s, do: repair, activate: true}
