name: a halt for silence ends for one of its two machines
about: The version has cut the other machine off, so the halt stands with that one.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 1m}, rest], tolerate: 1, guard: 10m}, harm: {does: cuts-off, envoys: web2.*, after: 45s}}
  - {at: 2m, fault: agent-crash, envoys: web*, until: 3m}
expect:
  - {at: 5m, expect: {on: b1, rollout: halted, wave: 1}}
