name: a canary returns under a freeze
about: Its bolt has closed the wave meanwhile, and still says that the freeze holds the rollout.
seed: 128021021
network: {latency: 1ms..20ms, between: 40ms..150ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 1m39s627ms, fault: partition, groups: [[b3], [b1, b2]], until: 2m23s660ms}
  - {at: 2m6s119ms, fault: agent-crash, envoys: "*", until: 2m30s}
  - {at: 2m6s364ms, do: freeze, on: b1, pattern: "*", dry_run: first}
  - {at: 2m11s509ms, do: publish-crates, on: b3, says: ports, lines: [{match: web3.b2.example.com, port: 8006, crates: [web]}, {match: web1.b2.example.com, port: 8005, crates: [web]}, {match: web1.b1.example.com, port: 8006, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 6, staged: true, dry_run: first}
  - {at: 3m5s, do: repair, activate: false}
  - {at: 3m20s, do: repair, activate: false}
  - {at: 3m35s, do: repair, activate: false}
