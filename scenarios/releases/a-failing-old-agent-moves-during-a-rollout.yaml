name: a failing old agent moves during a rollout
about: It cannot tell its new bolt that it was failing before.
seed: 112000762
agents: {release: ab8d57b0}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 4m23s998ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web1.b1.example.com, port: 8003, crates: [web]}, {match: web2.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, leave_behind: true}
  - {at: 4m33s998ms, fault: resource-fails, envoys: web1.b1.example.com, resource: package nginx, until: 6m8s998ms}
  - {at: 4m53s998ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8004, crates: [web]}, {match: web1.b1.example.com, port: 8004, crates: [web]}, {match: web2.b2.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{match: [web1.b1.example.com]}, {share: 50%}, rest]}, leave_behind: true}
  - {at: 4m58s667ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 6m48s998ms, do: rollout-status, on: b2}
  - {at: 6m53s998ms, do: repair, activate: false}
  - {at: 7m8s998ms, do: repair, activate: false}
  - {at: 7m23s998ms, do: repair, activate: false}
expect:
  - {finally: {envoy: web1.b1.example.com, served_by: b2}}
  - {finally: {on: b2, rollout: halted}}
