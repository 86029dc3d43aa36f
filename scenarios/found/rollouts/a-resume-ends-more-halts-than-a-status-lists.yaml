name: a resume ends more halts than a status lists
about: More than twenty halts stand when an operator resumes. The machines of all of them are excused.
seed: 99203012
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 7, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 8, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 8, hostname: "web{n}.b5.example.com"}
  - {at: 1m604ms, do: enroll, on: b3, envoys: 4, hostname: "slow60604-{n}.b3.example.com"}
  - {at: 1m3s267ms, do: publish-crates, on: b3, says: ports, lines: [{match: web4.b4.example.com, port: 8002, crates: [web]}, {match: web6.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [rest]}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: "*"}}
  - {at: 2m56s, do: tend-rollout, on: b3, halted: resume}
  - {at: 3m36s, do: tend-rollout, on: b3, halted: resume}
  - {at: 4m16s, do: tend-rollout, on: b3, halted: resume}
  - {at: 4m21s, do: repair, activate: true}
  - {at: 4m36s, do: repair, activate: true}
  - {at: 4m51s, do: repair, activate: true}
