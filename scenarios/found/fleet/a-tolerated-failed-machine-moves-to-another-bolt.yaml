name: a tolerated failed machine moves to another bolt
about: >-
  Both bolts answer for the machine for a moment. It is one machine, so the rollout does not halt.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web1.{name}.example.com"}
  - {at: 10s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 2m}, rest], tolerate: 1, guard: 10m}, harm: {does: fails, envoys: web1.b2.*}}
  - {at: 90s, do: reassign, on: b2, envoy: web1.b2.example.com, from: b2, to: b3}
expect:
  - {at: 85s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 170s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 380s, expect: {on: b3, rollout: finished}}
