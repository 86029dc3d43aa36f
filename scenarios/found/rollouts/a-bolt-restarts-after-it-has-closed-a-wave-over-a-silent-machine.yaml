name: a bolt restarts after it has closed a wave over a silent machine
about: >-
  The machine returns and bakes anew, so the wave must not pass over the silent machine of another bolt as well.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web1.{name}.example.com"}
  - {at: 10s, do: enroll, on: b3, hostname: db1.b3.example.com}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web*], bake: 3m}, rest], tolerate: 1}}
  - {at: 70s, fault: agent-crash, envoys: web1.b1.*, until: 115s}
  - {at: 110s, fault: power-cut, bolt: b1, until: 112s}
  - {at: 130s, fault: agent-crash, envoys: web1.b2.*, until: 8m}
expect:
  - {at: 220s, expect: {on: b3, rollout: running, wave: 1}}
  - {at: 470s, expect: {on: b3, rollout: finished}}
