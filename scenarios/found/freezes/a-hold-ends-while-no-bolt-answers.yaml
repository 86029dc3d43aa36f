name: a hold ends while no bolt answers
about: The agent waits ten seconds for a new version, and then applies the one that it has.

seed: 125002082
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: db1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1}
  - {at: 1m2s859ms, fault: crash, bolt: b1, until: 1m29s359ms}
  - {at: 1m2s859ms, fault: crash, bolt: b2, until: 2m3s97ms}
  - {at: 1m25s941ms, fault: crash, bolt: b4, until: 1m52s441ms}
  - {at: 1m25s941ms, fault: crash, bolt: b3, until: 2m28s159ms}
  - {at: 1m26s211ms, do: vigo-hold, envoys: "*", for: 15s}
  - {at: 3m9s, do: repair, activate: false}
  - {at: 3m24s, do: repair, activate: false}
  - {at: 3m39s, do: repair, activate: false}
