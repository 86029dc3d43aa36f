name: a baking machine moves to a bolt that goes back
about: That bolt tells of the machine, so the rollout finishes.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m42s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 56s267ms, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b2.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b2.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {match: [none.*]}, rest], bake: 16s}, leave_behind: true}
  - {at: 1m11s850ms, fault: crash, bolt: b1, until: 1m44s431ms}
  - {at: 1m11s796ms, do: reassign, on: b1, envoy: web1.b2.example.com, from: b2, to: b1}
  - {at: 1m49s883ms, do: downgrade, bolts: b1}
  - {at: 2m39s, do: repair, activate: false}
  - {at: 2m54s, do: repair, activate: false}
  - {at: 3m9s, do: repair, activate: false}
expect:
  - {finally: {envoy: web1.b2.example.com, served_by: b1}}
  - {finally: {on: b2, rollout: finished}}
