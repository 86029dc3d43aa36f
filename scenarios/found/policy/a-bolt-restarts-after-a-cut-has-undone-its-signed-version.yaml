name: a bolt restarts after a cut has undone its signed version
about: It does not go back to the older release, and so serves none, which the manual admits.

seed: 122005957
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {b2: {accept: [b3]}}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s893ms, fault: keep-image, bolt: b1, as: thief-87386}
  - {at: 31s893ms, do: mark, bolt: b1, as: thief-87386}
  - {at: 32s, do: enroll, on: b3, envoys: 8, hostname: "web{n}.b3.example.com"}
  - {at: 37s, do: set-authors, on: b3, keys: [anna, anna-2, bob, carol, dan, erin], need: 2}
  - {at: 55s485ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8002, crates: [web]}, {match: web1.b4.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{match: [web1.*]}, {share: 10%}, rest]}}
  - {at: 1m, fault: lose-disk, bolt: b4, until: 1m13s537ms}
  - {at: 1m27s386ms, fault: thief, bolt: b1, image: thief-87386, as: thief-87386}
  - {at: 1m37s306ms, do: remove, on: b3, bolt: b1, recovery: true, cut: thief-87386}
  - {at: 1m41s410ms, fault: power-cut, bolt: b3, until: 2m2s}
  - {at: 2m2s, do: takeover, on: b3, bolt: b4}
  - {at: 2m2s1ms, fault: power-cut, bolt: thief-87386}
  - {at: 2m32s, do: return, on: b3, bolt: b4}
  - {at: 2m32s, do: remove, on: b3, bolt: b1, recovery: true, cut: thief-87386}
  - {at: 2m37s, do: repair, activate: true}
  - {at: 2m52s, do: repair, activate: true}
  - {at: 3m7s, do: repair, activate: true}
