name: a held canary is released
about: Its check-in still names the hold, and is answered with the candidate all the same.
seed: 127002637
network: {between: 40ms..150ms}
catches: released-canary-unanswered
bolts: {count: 4, tier1: 3s, tier2: 60s, checkin: 8s, each: {b1: {tier1: 2s}, b2: {tier2: 7s}, b4: {segment: far}}, stale_after: 30s}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web3.b2.example.com, port: 8001, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 57s76ms, do: publish-crates, on: b2, says: ports, lines: [{match: web3.b2.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2}, {match: [none.*]}, {share: 10%}, rest]}, confirm: 300ms, dry_run: first}
  - {at: 1m, fault: crash-at-effect, bolt: b2, number: 12, until: 1m35s702ms}
  - {at: 1m, do: reassign, on: b4, envoy: web1.b4.example.com, from: b4, to: b2}
  - {at: 1m36ms, fault: agent-crash-loop, envoys: "*", every: 2s, until: 1m13s501ms}
  - {at: 1m8s272ms, fault: capture, bolt: b2}
  - {at: 1m31s175ms, fault: replay, bolt: b2, to: [b1, b2, b3, b4]}
  - {at: 1m31s252ms, do: hold, on: b1, envoy: web1.b3.example.com, for: 1h}
  - {at: 1m53s690ms, do: release, on: b3, envoy: web1.b3.example.com}
  - {at: 3m9s, do: tend-rollout, on: b2, halted: resume, dry_run: first}
  - {at: 3m49s, do: tend-rollout, on: b2, halted: resume}
  - {at: 4m29s, do: tend-rollout, on: b2, halted: resume}
  - {at: 4m34s, do: repair, activate: true}
  - {at: 4m49s, do: repair, activate: true}
  - {at: 5m4s, do: repair, activate: true}
