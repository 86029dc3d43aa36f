name: a machine that is pushed back need not bake again
about: The machine has baked before its bolt is downgraded, and gets the version again after the upgrade.

seed: 119004120
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enrol, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web2.b4.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 56s684ms, do: publish-crates, on: b3, says: ports, lines: [{match: web2.b4.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {match: [web1.*], bake: 20s}, rest]}, leave_behind: true}
  - {at: 1m, fault: power-cut, bolt: b4, until: 2m17s}
  - {at: 1m28s35ms, do: downgrade, bolts: b3}
  - {at: 2m14s580ms, fault: lost-answer, envoys: "*", says: same, until: 2m17s}
  - {at: 2m14s581ms, do: push, on: b2, envoys: "*"}
  - {at: 2m17s, do: upgrade, bolts: b3}
  - {at: 2m47s, do: return, on: b2, bolt: b4}
  - {at: 2m52s, do: repair, activate: true}
  - {at: 3m7s, do: repair, activate: true}
  - {at: 3m22s, do: repair, activate: true}
expect:
  - {finally: {on: b3, rollout: finished}}
  - {finally: {version: 2}}
