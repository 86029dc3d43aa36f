name: an old agent gets a base whose number a halted version has too
about: A restored bolt has published another version 3, and answers to agents of ab8d57b0 carry no mark.

seed: 119005030
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enrol, on: b2, envoys: 1, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 39s624ms, fault: keep-image, bolt: b3, as: backup-b3-95474}
  - {at: 50s, do: publish, on: b3, says: to be read, dry_run: first}
  - {at: 56s985ms, do: publish-crates, on: b3, says: ports, lines: [{match: web3.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 45%}, {share: 90%}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: "*"}, leave_behind: true, dry_run: first}
  - {at: 1m20s146ms, fault: isolate, bolts: b3, until: 3m2s660ms}
  - {at: 1m35s474ms, fault: old-image, bolt: b3, image: backup-b3-95474}
  - {at: 2m20s249ms, do: enrol, on: b2, envoys: 4, hostname: "slow140249-{n}.b2.example.com"}
  - {at: 2m31s11ms, do: publish-crates, on: b3, says: at 2m31s11ms, lines: [{match: web1.*, crates: [assets, db, accounts, base], port: 81}, {match: "*", crates: [web, db, assets], port: 83}], without: [command init, "line /etc/db.conf: pass", symlink /opt/now], edition: 1, dry_run: first}
  - {at: 2m31s211ms, do: publish-crates, on: b3, says: at 2m31s11ms again, lines: [{match: web1.*, crates: [assets, db, accounts, base], port: 81}, {match: "*", crates: [web, db, assets], port: 83}], without: ["symlink /opt/port-{{ port }}"], edition: 4, dry_run: first}
  - {at: 2m40s61ms, do: publish-crates, on: b3, says: at 2m38s561ms, lines: [{match: "*", crates: [accounts], port: 82}], without: [package nginx], edition: 5, stacks: checked}
  - {at: 2m46s176ms, do: publish-crates, on: b1, says: ports, lines: [{match: web3.b1.example.com, port: 8003, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 3, plan: {waves: [{match: [web1.b2.example.com], bake: 20s}, {share: 10%}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 7s500ms, envoys: "*"}, leave_behind: true, dry_run: first}
  - {at: 2m46s718ms, do: downgrade, envoys: "*"}
  - {at: 3m3s267ms, fault: power-cut, bolt: b3, until: 3m56s267ms}
  - {at: 3m14s466ms, do: roll-back-by, on: b2, versions: 1, row: false, push: true, dry_run: first}
  - {at: 6m25s, do: return, on: b3, bolt: b3}
  - {at: 6m30s, do: repair, activate: true}
  - {at: 6m45s, do: repair, activate: true}
  - {at: 7m, do: repair, activate: true}
expect:
  - {finally: {on: b2, rollout: halted}}
