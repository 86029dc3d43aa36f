name: every new copy overruns a tiny log
about: >-
  A wave makes more writes than the replication log keeps. The primary says so, and the copy grows old.
seed: 142003246
network: {latency: 10ms..60ms, between: 40ms..150ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {segment: far, standalone: true}, b1: {standalone: true, peers: {standby: b2, sync: none, journal: 2KiB}}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b1, envoys: 150, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 59s317ms, do: publish-crates, on: b1, says: ports, lines: [{match: web16.b1.example.com, port: 8002, crates: [web]}, {match: web1.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 2, bake: 3m}, rest], bake: 1m30s}, leave_behind: true}
  - {at: 2m24s, do: repair, activate: true}
  - {at: 2m39s, do: repair, activate: true}
  - {at: 2m54s, do: repair, activate: true}
