name: a fenced bolt passes a wave and returns
about: The machines of a bolt that was declared dead go with the last wave, also if the bolt returns after it has passed theirs.
seed: 76
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m207ms, fault: stream-cut, until: 2m9s}
  - {at: 1m28s972ms, do: promote, on: b2}
  - {at: 2m44s, do: publish-crates, on: b2, says: ports, lines: [{match: web3.b3.example.com, port: 8005, crates: [web, checks]}, {match: web1.b1.example.com, port: 8005, crates: [web, checks]}, {match: db2.b1.example.com, port: 8005, crates: [web, checks]}, {match: "*", port: 8005, crates: [web, checks]}], edition: 5}
  - {at: 2m59s, do: publish-crates, on: b1, says: ports, lines: [{match: web3.b3.example.com, port: 8006, crates: [web, checks]}, {match: web1.b1.example.com, port: 8006, crates: [web, checks]}, {match: db2.b1.example.com, port: 8006, crates: [web, checks]}, {match: "*", port: 8006, crates: [web, checks]}], edition: 6, plan: {waves: [{match: [web1.*]}, rest], bake: 1m, guard: 15s}}
  - {at: 2m59s542ms, fault: agent-crash-at-write, envoys: "*", number: 1, moment: after, until: 3m14s542ms}
  - {at: 3m19s, fault: crash, bolt: b2, until: 3m53s121ms}
  - {at: 3m19s, fault: crash, bolt: b3, until: 3m53s121ms}
  - {at: 4m13s121ms, do: tend-rollout, on: b2, halted: resume}
  - {at: 4m18s121ms, do: repair, activate: true}
  - {at: 4m33s121ms, do: repair, activate: true}
  - {at: 4m48s121ms, do: repair, activate: true}
