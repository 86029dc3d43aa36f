name: a frozen machine with authors is renamed during a rollout
about: It gets the base again, with a release for its new name.
catches: frozen-machine-is-compared-with-the-candidate
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: "*", port: 8001, crates: [web, checks]}]}
  - {at: 40s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 80s, do: publish-crates, on: b1, says: new, lines: [{match: "*", port: 8002, crates: [web, checks]}], plan: {waves: [{match: [web2.b1.example.com]}, rest]}}
  - {at: 90s, do: freeze, on: b1}
  - {at: 120s, do: rename, on: b1, envoys: web1.b1.example.com, to: web9.b1.example.com}
expect:
  - {at: 280s, expect: {envoy: web9.b1.example.com, status: converged}}
