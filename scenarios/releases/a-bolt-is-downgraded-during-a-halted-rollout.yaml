name: a bolt is downgraded during a halted rollout
about: Its machine goes back to the base and keeps what an old agent had added. The other bolt keeps the last counts.
seed: 112000472
agents: {each: {web1.b1.example.com: {release: ab8d57b0}}}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 56s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: web2.*, crates: [assets, db, web]}, {match: db*, crates: [base, tools, accounts, db]}, {match: web1.*, crates: [tools, accounts, db], port: 83}, {match: "*", crates: [base, web, tools, accounts, db, assets], port: 83}], without: [], edition: 3, stacks: checked}
  - {at: 59s43ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 2, staged: true, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 0s, envoys: web1.*}, leave_behind: true}
  - {at: 2m20s305ms, do: upgrade, on: b1, envoys: "*.b1.example.com", signed: rightly}
  - {at: 2m39s782ms, do: downgrade, bolts: b1}
  - {at: 6m14s, do: repair, activate: false}
  - {at: 6m29s, do: repair, activate: false}
  - {at: 6m44s, do: repair, activate: false}
expect:
  - {finally: {version: 1}}
  - {finally: {on: b2, rollout: halted}}
