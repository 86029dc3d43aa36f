name: a removed machine takes another name
about: >-
  A machine is removed at a bolt that is cut off, is adopted on the other side, and is renamed there. The removal is of
  its key, and holds under the new name.
rules: [PL-19, PL-102, HN-3]
bolts: {count: 3, tier1: 2s, tier2: 20s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, beside: b1, hostname: "web{n}.b2.example.com"}
  - {at: 30s, fault: isolate, bolts: b2, until: 130s}
  - {at: 32s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 45s, do: takeover, on: b1, bolt: b2}
  - {at: 95s, do: rename, on: b1, envoys: web1.b2.example.com, to: db1.b3.example.com}
  - {at: 150s, do: return, on: b1, bolt: b2}
settle: 60s
expect:
  - {at: 125s, expect: {envoy: db1.b3.example.com, served_by: b3}}
  - finally: {envoy: db1.b3.example.com, refused: [ENVOY_REMOVED]}
