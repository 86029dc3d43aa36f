name: a tolerated machine is back and bakes when another falls silent
about: >-
  One bolt has closed the wave over its silent machine, which returns. Another bolt then closes it over its own. The
  plan tolerates one machine without good news, so the wave waits for the bake of the first.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web1.{name}.example.com"}
  - {at: 10s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 3m}, rest], tolerate: 1}}
  - {at: 70s, fault: agent-crash, envoys: web1.b1.*, until: 110s}
  - {at: 120s, fault: agent-crash, envoys: web1.b2.*, until: 7m}
expect:
  - {at: 200s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 200s, expect: {envoy: db1.b3.example.com, applied: old}}
  - {at: 410s, expect: {on: b3, rollout: finished}}
