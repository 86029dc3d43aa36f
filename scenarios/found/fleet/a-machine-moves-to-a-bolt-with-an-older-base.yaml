name: a machine moves to a bolt with an older base
about: The new bolt does not accept the base that the machine has, and the machine keeps its signed release.
seed: 110000806
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 5s, each: {b4: {accept: [b3]}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 34s, do: enroll, on: b5, envoys: 3, hostname: "web{n}.b5.example.com", dry_run: first}
  - {at: 37s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 57s265ms, do: publish-crates, on: b5, says: ports, lines: [{match: web3.b5.example.com, port: 8002, crates: [web]}, {match: web3.b2.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web2.*]}, {share: 10%}, rest], tolerate: 1}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: "*"}, leave_behind: true}
  - {at: 1m19s725ms, fault: swizzle, bolts: [b1, b2, b3, b4, b5], until: 2m30s119ms}
  - {at: 1m28s99ms, fault: flood, bolt: b4, rows: 300}
  - {at: 1m32s974ms, do: publish-crates, on: b2, says: at 1m32s974ms, lines: [{match: web1.b1.example.com, crates: [assets, accounts, web, base], port: 82}, {match: "*.b5.example.com", crates: [web, tools, accounts], port: 81}, {match: web2.*, crates: [accounts, assets], port: 82}, {match: "*", crates: [assets, db, web, base]}], without: [cron backup], edition: 0, dry_run: first, now: true}
  - {at: 1m35s68ms, fault: clone, bolt: b1, as: clone-95068}
  - {at: 1m57s752ms, do: pin, on: b1, hostname: web1.b1.example.com, to: b3}
  - {at: 1m57s752ms, do: pin, on: b1, hostname: web2.b1.example.com, to: b4, dry_run: first}
  - {at: 1m57s752ms, do: pin, on: b1, hostname: web1.b2.example.com, to: b4, dry_run: first}
  - {at: 1m59s679ms, do: rebalance, on: b1, rate: 1}
  - {at: 2m1s41ms, do: rebalance-order, on: b3, order: stop, dry_run: first}
  - {at: 2m10s107ms, fault: power-cut, bolt: clone-95068}
  - {at: 2m36s427ms, do: publish-crates, on: b3, says: ports, lines: [{match: web3.b5.example.com, port: 8002, crates: [web]}, {match: web3.b2.example.com, port: 8003, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 3, plan: {waves: [{share: 45%}, {match: [web2.*]}, rest]}, leave_behind: true, dry_run: first}
  - {at: 3m21s1ms, fault: power-cut, bolt: clone-95068}
  - {at: 3m56s, do: repair, activate: true}
  - {at: 4m11s, do: repair, activate: true}
  - {at: 4m26s, do: repair, activate: true}
