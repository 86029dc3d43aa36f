name: a failed machine is held and its bolt restarts
about: The failure still counts against the tolerance, so the second failure at the other bolt halts the first wave.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, plan: {waves: [{match: [web1.b1.example.com, web1.b2.example.com, web2.b2.example.com]}, rest], bake: 2m, tolerate: 2}, harm: {does: fails}}
  - {at: 80s, do: hold, on: b1, envoy: web1.b1.example.com}
  - {at: 90s, fault: restart, bolt: b1}
expect:
  - {at: 79s, expect: {envoy: web1.b1.example.com, harmed: fails}}
  - {at: 380s, expect: {version: bad, at_most: 3}}
  - {at: 380s, expect: {on: b1, rollout: halted, wave: 1}}
