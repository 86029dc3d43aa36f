name: harm outlasts the drain
about: The first wave is cut off by the version, and handed over in silence. Its new bolt halts the rollout.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, do: publish, on: b1, says: two, harm: {does: powers-off, after: 3s}, plan: {waves: [{match: [web1.b3.example.com]}, {match: [web2.b1.example.com]}, rest], bake: 40s}}
  - {at: 68s, do: drain, on: b1, bolt: b3}
  - {at: 76s, fault: stop, bolt: b3, until: 8m}
expect:
  - {at: 7m, expect: {envoy: web2.b1.example.com, applied: one}}
  - {at: 7m, expect: {on: b1, rollout: halted}}
