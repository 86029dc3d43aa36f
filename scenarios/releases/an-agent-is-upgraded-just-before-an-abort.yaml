name: an agent is upgraded just before an abort
about: It takes away what the aborted version has added under the last release.
seed: 108000232
agents: {release: 0.7.0}
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 46s, do: publish-crates, on: b4, says: at 40s bad, lines: [{match: web2.*, crates: []}, {match: web1.*, crates: [accounts]}, {match: web1.b1.example.com, crates: []}], without: [], edition: 1, stacks: checked}
  - {at: 58s443ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b5.example.com, port: 8002, crates: [web]}, {match: web2.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {match: [web2.*], bake: 24s}, rest]}, confirm: 300ms, leave_behind: true}
  - {at: 1m, do: upgrade, envoys: "*"}
  - {at: 1m5s483ms, do: rollout-abort, on: b2}
  - {at: 4m55s, do: repair, activate: true}
  - {at: 5m10s, do: repair, activate: true}
  - {at: 5m25s, do: repair, activate: true}
expect:
  - {finally: {version: 3}}
  - {finally: {lacks: file /etc/site.conf}}
