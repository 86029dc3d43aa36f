name: authors are turned off during a bake
about: With authors an agent pauses between runs. The version that turns them off still waits for the run that such a pause has put off.
seed: 115001372
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 45s, do: set-authors, on: b2, keys: [anna-2, bob, carol, erin], need: 2, dry_run: first}
  - {at: 57s631ms, do: publish-crates, on: b3, says: ports, lines: [{match: web3.b2.example.com, port: 8001, crates: [web]}, {match: web3.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {share: 45%}, rest]}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 7s500ms, envoys: "*"}}
  - {at: 1m50s222ms, do: set-authors, on: b2, keys: [], need: 0, old: enough}
  - {at: 4m31s, do: repair, activate: true}
  - {at: 4m46s, do: repair, activate: true}
  - {at: 5m1s, do: repair, activate: true}
