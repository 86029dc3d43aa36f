name: the signed base of a rollout is lost
about: >-
  Machines that wait for their wave keep the release that they have.
seed: 143001265
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 37s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 4m17s, do: repair, activate: true}
  - {at: 4m20s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b3.example.com, port: 8003, crates: [web]}, {match: web3.b2.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3}
  - {at: 4m30s355ms, fault: disk-slow, by: 3s, until: 4m32s754ms, bolt: b2}
  - {at: 4m30s355ms, fault: disk-slow, by: 3s, until: 4m32s754ms, bolt: b3}
  - {at: 4m30s355ms, fault: disk-slow, by: 3s, until: 4m32s754ms, bolt: b4}
  - {at: 4m30s356ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b3.example.com, port: 8004, crates: [web]}, {match: web3.b2.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4}
  - {at: 4m32s654ms, fault: power-cut, bolt: b1}
  - {at: 4m44s32ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b3.example.com, port: 8005, crates: [web]}, {match: web3.b2.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 5, plan: {waves: [{canaries: 1}, rest], bake: 5m}}
  - {at: 5m27s772ms, do: rollout-status, on: b3}
  - {at: 5m32s772ms, do: repair, activate: true}
  - {at: 5m47s772ms, do: repair, activate: true}
  - {at: 6m2s772ms, do: repair, activate: true}
