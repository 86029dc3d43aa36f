name: a latecomer reaches a bolt that bakes a moved machine
about: >-
  The bolt has closed the last wave, and is waited for only because of another machine. The rollout finishes without
  the latecomer.
seed: 141001182
catches: resume-excuses-nobody
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: db1.b1.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: db2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 58s457ms, do: publish-crates, on: b1, says: ports, lines: [{match: db1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: db2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [rest]}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 2s500ms, envoys: "*.b1.*"}}
  - {at: 1m, fault: crash-at-write, bolt: b1, moment: before-sync, until: 1m6s110ms}
  - {at: 1m14s575ms, do: drain, on: b2, bolt: b1, rate: 2, to: b2}
  - {at: 2m23s, do: tend-rollout, on: b2, halted: resume}
  - {at: 2m48s, do: tend-rollout, on: b2, halted: resume, dry_run: first}
  - {at: 3m13s, do: tend-rollout, on: b2, halted: resume, dry_run: first}
  - {at: 3m18s, do: repair, activate: true}
  - {at: 3m33s, do: repair, activate: true}
  - {at: 3m48s, do: repair, activate: true}
