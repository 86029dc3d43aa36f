name: the others finish a rollout by a skip that one bolt ignores
about: That bolt goes on waiting and says for whom, which the manual admits.

seed: 127000397
catches: bake-of-wave-ignored
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 8s, each: {b3: {accept: [b2]}}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 45s, do: enroll, on: b2, envoys: 10, hostname: "full{n}.b2.example.com"}
  - {at: 58s426ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b4.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web4.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1, bake: 32s}, rest], tolerate: 2}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 48s, envoys: "*"}}
  - {at: 1m41s182ms, do: rollout-skip, on: b5, bolt: b2}
  - {at: 2m47s, do: tend-rollout, on: b2, halted: resume}
  - {at: 3m27s, do: tend-rollout, on: b2, halted: resume}
  - {at: 4m7s, do: tend-rollout, on: b2, halted: resume}
  - {at: 4m12s, do: repair, activate: false}
  - {at: 4m27s, do: repair, activate: false}
  - {at: 4m42s, do: repair, activate: false}
