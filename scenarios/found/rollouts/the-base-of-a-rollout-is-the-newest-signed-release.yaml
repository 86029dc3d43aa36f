name: the base of a rollout is the newest signed release
about: Of two concurrent signed versions, the later row has the lower release. It was never served, and must not become the base.
seed: 110000069
network: {latency: 10ms..60ms, between: 5ms..10ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web3.b3.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 37s, do: set-authors, on: b2, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 40s, do: publish-crates, on: b1, says: at 40s, lines: [{match: web2.b1.example.com, crates: [accounts, db], port: 82}, {match: web1.*, crates: [accounts, db, assets]}, {match: web1.b1.example.com, crates: [db, accounts, web, base]}, {match: "*", crates: [base, web, accounts]}], without: [], edition: 4}
  - {at: 40s3ms, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: web2.b1.example.com, crates: [accounts, db], port: 82}, {match: web1.*, crates: [accounts, db, assets]}, {match: web1.b1.example.com, crates: [db, accounts, web, base]}, {match: "*", crates: [base, web, accounts]}], without: [], edition: 5}
  - {at: 40s15ms, do: roll-back-by, on: b2, versions: 1}
  - {at: 57s228ms, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b3.example.com, port: 8002, crates: [web]}, {match: web3.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web2.*], bake: 10s}, rest], bake: 10s}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 1m, envoys: "*.b1.*"}, leave_behind: true}
  - {at: 1m, do: take-out, on: b1, envoy: web2.b2.example.com}
  - {at: 2m51s, do: repair, activate: true}
  - {at: 3m6s, do: repair, activate: true}
  - {at: 3m21s, do: repair, activate: true}
