name: a frozen machine has a new pin of authors and an older version
about: It lacks a release, and still gets no other catalog during the freeze.

seed: 127002437
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 40s, do: publish, on: b1, says: before the authors}
  - {at: 45s, do: set-authors, on: b1, keys: [anna, anna-2, bob, dan, erin], need: 3, dry_run: first}
  - {at: 1m23s853ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: db1.b1.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{match: [web1.*]}, {share: 25%, bake: 32s}, rest]}, dry_run: first}
  - {at: 1m51s214ms, do: pin-authors, envoys: "*"}
  - {at: 2m19s2ms, fault: pause, bolt: b1, until: 2m53s902ms}
  - {at: 2m51s518ms, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b1.example.com, port: 8001, crates: [web]}, {match: db1.b1.example.com, port: 8001, crates: [web]}, {match: web1.b4.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, dry_run: first, now: true}
  - {at: 2m58s104ms, do: freeze, on: b1, pattern: "*.b1.example.com", dry_run: first}
  - {at: 4m46s, do: repair, activate: false}
  - {at: 5m1s, do: repair, activate: false}
  - {at: 5m16s, do: repair, activate: false}
