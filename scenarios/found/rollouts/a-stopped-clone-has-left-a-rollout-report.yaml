name: a stopped clone has left a rollout report
about: The reports of the original count all the same, although its incarnation is lower.
seed: 125004216
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 8s, multicast: false, each: {}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 57s171ms, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web1.b3.example.com, port: 8000, crates: [web]}, {match: "*", port: 8000, crates: [web]}], edition: 1, plan: {waves: [{canaries: 1, bake: 32s}, {match: [web1.*], bake: 24s}, {share: 10%}, rest], tolerate: 50%}}
  - {at: 1m, fault: crash-at-write, bolt: b1, moment: after-sync, until: 1m851ms}
  - {at: 1m10s628ms, fault: flood, bolt: b3, rows: 30}
  - {at: 1m11s29ms, fault: crash-at-write, bolt: b1, moment: before-write, until: 1m31s190ms}
  - {at: 1m11s300ms, fault: clone, bolt: b4, as: clone-71300}
  - {at: 1m13s153ms, do: pin, on: b3, hostname: before73453.example.org, to: b3}
  - {at: 1m13s453ms, fault: keep-image, bolt: b3, as: thief-91379}
  - {at: 1m13s453ms, do: mark, bolt: b3, as: thief-91379}
  - {at: 1m31s379ms, fault: thief, bolt: b3, image: thief-91379, as: thief-91379}
  - {at: 1m31s939ms, fault: crash-at-write, bolt: b1, moment: after-sync, until: 1m41s}
  - {at: 1m41s, fault: power-cut, bolt: clone-71300}
  - {at: 1m41s, fault: stop, bolt: b3}
  - {at: 1m41s, do: remove, on: b2, bolt: b3, recovery: true, cut: thief-91379}
  - {at: 1m41s1ms, fault: power-cut, bolt: clone-71300}
  - {at: 1m41s1ms, fault: power-cut, bolt: thief-91379}
  - {at: 2m11s, do: remove, on: b2, bolt: b3, recovery: true, cut: thief-91379}
  - {at: 3m46s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b3.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, now: true}
  - {at: 4m26s, fault: keep-image, bolt: b2, as: before-226000}
  - {at: 4m26s, fault: isolate, bolts: b2, until: 4m50s800ms}
  - {at: 4m34s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web1.b3.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [rest]}, despite: BOLT_CUT_OFF}
  - {at: 4m50s, fault: old-image, bolt: b2, image: before-226000}
  - {at: 5m30s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8004, crates: [web]}, {match: web1.b3.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{match: [web1.b2.example.com]}, rest]}}
  - {at: 6m34s, do: rollout-status, on: b2}
  - {at: 6m39s, do: repair, activate: true}
  - {at: 6m54s, do: repair, activate: true}
  - {at: 7m9s, do: repair, activate: true}
