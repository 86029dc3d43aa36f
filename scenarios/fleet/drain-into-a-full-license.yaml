name: drained into a server whose license is full
about: A full license keeps new machines out, and none that a drain brings.
rules: [LI-15]
bolts: { count: 2, tier1: 5s, nodes: 20, each: { b2: { nodes: 4 } } }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: b2, by: b1 }
  - { at: 20s, do: enroll, on: b1, envoys: 15, hostname: "web{n}.b1.example.com" }
  - { at: 21s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com" }
  - { at: 10m, do: drain, on: b1, bolt: b1 }
  - { at: 20m, do: enroll, on: b2, envoys: 1, hostname: "late.b2.example.com" }
expect:
  - { at: 18m, expect: { on: b2, serves: 19 } }
  - { at: 18m, expect: { on: b1, serves: 0 } }
  - { finally: { envoy: late.b2.example.com, refused: [LICENSE_LIMIT] } }
