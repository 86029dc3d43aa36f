name: the owner dies before its new machine checks in
about: A machine enrolled through b1. Its owner b2 dies at once, and the operator says so.
rules: [PL-10]
settle: 10m
bolts: {count: 3, tier1: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 1, hostname: web1.b2.example.com}
  - {at: 60s8ms, fault: lost-answer, envoys: "*", says: same, until: 90s}
  - {at: 60s100ms, fault: power-cut, bolt: b2, until: 3h}
  - {at: 5m, do: takeover, on: b1, bolt: b2}
expect:
  - {at: 30m, expect: {that: every envoy served}}
