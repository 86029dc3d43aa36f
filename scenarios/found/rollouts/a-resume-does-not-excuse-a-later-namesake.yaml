name: a resume does not excuse a later namesake
about: The canary that halted a rollout is removed. Another machine enrolls under its hostname, and halts the rollout again.
seed: 717
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {standalone: true}}}
settle: 2m42s
steps:
  - {at: 2m39s868ms, do: enroll, on: b1, envoys: 1, hostname: "at187080-{n}.b1.example.com", dry_run: first}
  - {at: 3m7s80ms, do: enroll, on: b1, envoys: 1, hostname: "at187080-{n}.b1.example.com", dry_run: first}
  - {at: 3m27s298ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8010, crates: [web]}, {match: "*", port: 8010, crates: [web]}], edition: 10, plan: {waves: [{canaries: 2, bake: 16s}, rest], bake: 32s}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8010;, after: 4s, envoys: "*"}}
  - {at: 3m47s712ms, do: take-out, on: b1, envoy: at187080-1.b1.example.com, dry_run: first}
  - {at: 4m28s, do: tend-rollout, on: b1, halted: resume, dry_run: first}
  - {at: 5m8s, do: tend-rollout, on: b1, halted: resume, dry_run: first}
  - {at: 5m48s, do: tend-rollout, on: b1, halted: resume, dry_run: first}
  - {at: 5m53s, do: repair, activate: true}
  - {at: 6m8s, do: repair, activate: true}
  - {at: 6m23s, do: repair, activate: true}
