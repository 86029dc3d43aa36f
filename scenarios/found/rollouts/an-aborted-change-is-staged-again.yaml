name: an aborted change is staged again
about: Machines that a version has cut off stay watched after a rollback, and halt the next rollout of the same change.
seed: 107000477
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 37s, do: set-authors, on: b1, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 57s213ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web3.b2.example.com, port: 8002, crates: [web]}, {match: web2.b2.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{share: 25%}, {share: 35%}, rest], bake: 15s}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 2s500ms, envoys: "*"}, confirm: 300ms}
  - {at: 2m14s423ms, do: roll-back-by, on: b2, versions: 1}
  - {at: 2m29s966ms, do: roll-back-by, on: b1, versions: 1}
  - {at: 3m11s, do: repair, activate: false}
  - {at: 3m26s, do: repair, activate: false}
  - {at: 3m41s, do: repair, activate: false}
