name: a halt keeps its wave when silent machines return
about: Each bolt has closed the wave over its one silent machine, and together they are too many. The wave has not passed when one has returned and baked.
catches: halt-forgets-its-wave
bolts: {count: 3, tier1: 5s, checkin: 45s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8001, crates: [web]}]}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: web1.b1.example.com}
  - {at: 30s, do: enroll, on: b2, envoys: 1, hostname: web1.b2.example.com}
  - {at: 30s, do: enroll, on: b3, envoys: 1, hostname: web1.b3.example.com}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: db1.b1.example.com}
  - {at: 58s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", port: 8002, crates: [web]}], plan: {waves: [{match: "web*"}, rest], tolerate: 2}}
  - {at: 1m, fault: agent-crash, envoys: web1.b1.example.com, until: 1m35s}
  - {at: 1m, fault: agent-crash, envoys: "web1.b[23].*"}
  - {at: 1m45s, do: rollout-status, on: b1}
expect:
  - {always: {on: b1, rollout: halted, wave: 1}, from: 1m35s}
settle: 5m
