name: the tolerated machine of a dead bolt is adopted and bakes
about: >-
  A bolt closes the wave over its silent machine and dies. The machine returns, and is adopted by a bolt that has closed
  the wave too. When another machine falls silent, two are without good news, so the wave waits for the bake of the first.
catches: adopted-trouble-is-not-counted
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b2, b3], envoys: 1, hostname: "web1.{name}.example.com"}
  - {at: 10s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 5m}, rest], tolerate: 1}}
  - {at: 70s, fault: agent-crash, envoys: web1.b2.*, until: 240s}
  - {at: 120s, fault: power-cut, bolt: b2}
  - {at: 230s, do: takeover, on: b1, bolt: b2}
  - {at: 310s, fault: agent-crash, envoys: web1.b3.*, until: 12m}
expect:
  - {at: 400s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 400s, expect: {envoy: db1.b1.example.com, applied: old}}
  - {at: 700s, expect: {on: b3, rollout: finished}}
