name: a drain after a push repeats no run
about: >-
  The machines have run for a push, and are handed over before their next check-in could say so. A second run would
  find the edits that were made since.
rules: [CV-13]
bolts: {count: 2, tier1: 2s, checkin: 1h}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 28s, do: edit, envoys: web2.b1.example.com}
  - {at: 30s, do: push, on: b1, envoys: "*"}
  - {at: 40s, do: edit, envoys: web1.b1.example.com}
  - {at: 42s, do: drain, on: b1, bolt: b1, to: b2}
expect:
  - {at: 39s, expect: {envoy: web2.b1.example.com, drift: changed}}
  - {at: 70s, expect: {on: b2, serves: 3}}
  - {at: 70s, expect: {envoy: web1.b1.example.com, runs: 2}}
