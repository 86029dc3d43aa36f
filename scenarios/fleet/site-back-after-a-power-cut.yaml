name: site back after a power cut
about: Machines are back long before their servers, and one server long before the others. Two minutes later all have the policy.
bolts: {count: 3, tier1: 30s, checkin: 5m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: [b1, b2, b3], envoys: 10, hostname: "web{n}.{name}.example.com"}
  - {at: 6m, fault: agent-crash, envoys: "*.b2.example.com", until: 7m}
  - {at: 6m, fault: power-cut, bolt: b1, until: 20m}
  - {at: 6m, fault: power-cut, bolt: b2, until: 30m}
  - {at: 6m, fault: power-cut, bolt: b3, until: 30m}
  - {at: 20m1s, do: publish, on: b1, says: after}
expect:
  - {at: 22m, expect: {on: b1, counts: {converged: 10}}}
  - {at: 32m, expect: {on: b2, counts: {converged: 10}}}
  - {at: 32m, expect: {on: b3, counts: {converged: 10}}}
settle: 5m
