name: a machine is released while it is off and comes back to a new standby
about: The release of the standalone server has become a row.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}}
settle: 2m
steps:
  - {at: 120s, do: found, on: b1}
  - {at: 121s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 6s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 40s, do: hold, on: b1, envoy: db1.b1.example.com, for: 7d}
  - {at: 50s, fault: agent-crash, envoys: db1.b1.example.com, until: 200s}
  - {at: 60s, do: release, on: b1, envoy: db1.b1.example.com}
  - {at: 150s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 220s, do: publish, on: b2, says: two}
expect:
  - {at: 5m, expect: {envoy: db1.b1.example.com, applied: two}}
