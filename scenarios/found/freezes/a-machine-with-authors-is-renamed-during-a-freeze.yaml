name: a machine with authors is renamed during a freeze
about: It gets the frozen version again, with a release for its new name.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: '*', port: 8001, crates: [web, checks]}]}
  - {at: 40s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}
  - {at: 100s, do: freeze, on: b1}
  - {at: 120s, do: rename, on: b1, envoys: web1.b1.example.com, to: web9.b1.example.com}
expect:
  - {at: 400s, expect: {envoy: web9.b1.example.com, status: converged}}
