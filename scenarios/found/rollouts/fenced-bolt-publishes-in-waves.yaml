name: a fenced bolt publishes in waves
about: Its own machines go with the last wave, although it was fenced before the rollout began.
seed: 18
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 1m56s376ms, fault: crash, bolt: b4, until: 3m58s876ms}
  - {at: 3m58s376ms, do: takeover, on: b1, bolt: b4}
  - {at: 5m38s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8004, crates: [web]}, {match: web3.b4.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4}
  - {at: 6m8s, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b1.example.com, port: 8005, crates: [web]}, {match: web3.b4.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 5, plan: {waves: [{match: [web1.b1.example.com]}, {share: 50%}, rest]}}
  - {at: 6m9s644ms, fault: agent-crash, envoys: web1.b1.example.com, until: 6m45s470ms}
  - {at: 7m25s470ms, do: rollout-status, on: b1}
  - {at: 7m30s470ms, do: repair, activate: true}
  - {at: 7m45s470ms, do: repair, activate: true}
  - {at: 8m470ms, do: repair, activate: true}
