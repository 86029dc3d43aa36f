name: a restored bolt forgets that an old agent was failing before
about: >-
  The agent cannot tell the bolt, so its next failure halts the rollout.
agents: {each: {web1.b1.example.com: {release: ab8d57b0}}}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enrol, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 36s, do: publish-crates, on: b1, says: ports, lines: [{match: web2.b3.example.com, port: 8001, crates: [web]}, {match: web1.b2.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 37s, fault: keep-image, bolt: b1, as: backup-b1-101393}
  - {at: 38s, fault: resource-fails, resource: package nginx, envoys: web1.b1.example.com, until: 3m43s950ms}
  - {at: 1m31s722ms, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b3.example.com, port: 8003, crates: [web]}, {match: web1.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [rest], bake: 1m}, confirm: 300ms, leave_behind: true}
  - {at: 1m33s, fault: old-image, bolt: b1, image: backup-b1-101393}
  - {at: 5m16s, do: repair, activate: false}
  - {at: 5m31s, do: repair, activate: false}
  - {at: 5m46s, do: repair, activate: false}
expect:
  - {finally: {on: b3, rollout: halted}}
