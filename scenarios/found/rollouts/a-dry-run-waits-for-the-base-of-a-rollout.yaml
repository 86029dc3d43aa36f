name: a dry run waits for the base of a rollout
about: An agent asks for a dry run while its bolt, which has just started, is still reading the base from its disk.
seed: 108000356
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 36s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: web1.b4.example.com, port: 8001, crates: [web]}, {match: web1.b3.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 58s36ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: web1.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{share: 10%, bake: 10s}, {share: 35%}, rest]}, leave_behind: true, dry_run: first}
  - {at: 1m2s974ms, fault: keep-image, bolt: b1, as: fork-at-62974}
  - {at: 1m3s124ms, fault: crash, bolt: b2, until: 1m22s295ms}
  - {at: 1m3s124ms, fault: old-image, bolt: b1, image: fork-at-62974}
  - {at: 1m4s404ms, fault: pause, bolt: b1, until: 1m42s}
  - {at: 1m7s717ms, do: try-version, envoys: "*"}
  - {at: 2m17s, do: repair, activate: true}
  - {at: 2m32s, do: repair, activate: true}
  - {at: 2m47s, do: repair, activate: true}
