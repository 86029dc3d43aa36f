name: a freeze lasts at a bolt that does not accept its end
about: The other bolts name that bolt as what holds the rollout.
seed: 113000815
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 8s, each: {b4: {accept: [b2]}}}
settle: 6m2s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web4.b3.example.com, port: 8001, crates: [web]}, {match: web6.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 59s399ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web4.b3.example.com, port: 8002, crates: [web]}, {match: web6.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web1.b1.example.com]}, {share: 25%}, rest], tolerate: 50%}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 4s, envoys: web1.*}}
  - {at: 2m20s986ms, do: freeze, on: b1, pattern: "*"}
  - {at: 2m38s170ms, do: drain-order, on: b1, bolt: b1, order: pause}
  - {at: 2m57s257ms, do: follow-advice}
  - {at: 3m27s69ms, do: tend-rollout, on: b2, halted: abort}
  - {at: 4m13s763ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8004, crates: [web]}, {match: web4.b3.example.com, port: 8004, crates: [web]}, {match: web6.b1.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4}
  - {at: 4m49s302ms, do: unfreeze, on: b3}
  - {at: 4m58s787ms, do: roll-back-by, on: b1, versions: 2, row: true, push: true}
  - {at: 5m5s901ms, fault: agent-crash, envoys: "*", until: 5m32s}
  - {at: 5m9s634ms, do: vigo-hold, envoys: web1.b1.example.com, for: 1h}
  - {at: 6m12s, do: tend-rollout, on: b2, halted: abort}
  - {at: 6m52s, do: tend-rollout, on: b2, halted: abort}
  - {at: 7m32s, do: tend-rollout, on: b2, halted: abort}
  - {at: 7m37s, do: repair, activate: true}
  - {at: 7m52s, do: repair, activate: true}
  - {at: 8m7s, do: repair, activate: true}
  - {at: 9m1s, do: unfreeze, on: b4}
expect:
  - {at: 9m, expect: {on: b2, check: rollout, is: warning}}
  - {at: 11m, expect: {on: b2, rollout: finished}}
