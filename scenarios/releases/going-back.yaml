name: a bolt and its agents go back, and forth again
about: The last release serves from what this build has stored, and keeps a removed machine out.
rules: [RL-3, UP-9]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: one}
  - {at: 40s, do: take-out, on: b1, envoy: web3.b2.example.com}
  - {at: 60s, do: downgrade, bolts: b2, envoys: "*.b2.example.com"}
  - {at: 80s, do: publish, on: b2, says: two}
  - {at: 240s, do: list-envoys, on: b1, source: local}
  - {at: 250s, do: upgrade, bolts: b2, envoys: "*"}
expect:
  - {at: 100s, expect: {on: b2, serves: 2}}
  - {at: 100s, expect: {envoy: web1.b2.example.com, applied: two}}
  - {finally: {envoy: web3.b2.example.com, refused: [ENVOY_REMOVED]}}
settle: 2m
