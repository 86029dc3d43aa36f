name: a latecomer counts against its own wave
about: The machine was frozen during its wave, which tolerates one failure.

seed: 122005197
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 48s, do: freeze, on: b2, pattern: web1.b1.example.com}
  - {at: 58s566ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{match: [web1.*]}, rest], tolerate: 50%}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: "*"}}
  - {at: 1m54s, do: unfreeze, on: b2}
  - {at: 2m34s, do: tend-rollout, on: b1, halted: resume}
  - {at: 3m14s, do: tend-rollout, on: b1, halted: resume}
  - {at: 3m54s, do: tend-rollout, on: b1, halted: resume}
  - {at: 3m59s, do: repair, activate: true}
  - {at: 4m14s, do: repair, activate: true}
  - {at: 4m29s, do: repair, activate: true}
