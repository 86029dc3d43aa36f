name: an agent loses both copies of its enrollment
about: It does not start, its bolt shows it as offline, and an operator enrolls it again under the same key.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 25s, fault: agent-damage, envoys: "web1.*", file: place}
  - {at: 30s, do: publish, on: b1, says: one}
  - {at: 3m, do: repair}
expect:
  - {at: 170s, expect: {envoy: web1.b2.example.com, offline: true}}
  - {finally: {envoy: web1.b2.example.com, applied: one}}
  - {finally: {on: b2, serves: 2}}
