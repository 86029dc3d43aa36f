name: an old agent owes reports to a bolt that was paused
about: >-
  Check-ins have waited at the paused bolt, and must not count as good news while the agent has runs to report.
seed: 140020853
agents: {release: ab8d57b0}
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: true}}}
settle: 2m30s
steps:
  - {at: 30s, do: enrol, on: b1, envoys: 8, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 55s571ms, do: publish-crates, on: b1, says: ports, lines: [{match: web6.b1.example.com, port: 8002, crates: [web]}, {match: web3.b1.example.com, port: 8002, crates: [web]}, {match: web7.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web1.*]}, {share: 45%, bake: 20s}, rest], bake: 20s, tolerate: 50%}, harm: {does: restarts, resource: file /etc/site.conf, contains: listen 8002;, after: 7s500ms, envoys: web1.*}, leave_behind: true}
  - {at: 1m88ms, fault: pause, bolt: b1, until: 1m39s}
  - {at: 2m14s, do: repair, activate: true}
  - {at: 2m29s, do: repair, activate: true}
  - {at: 2m44s, do: repair, activate: true}
expect:
  - {finally: {on: b1, rollout: halted}}
