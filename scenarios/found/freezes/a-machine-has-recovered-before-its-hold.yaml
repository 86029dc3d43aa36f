name: a machine has recovered before its hold
about: Its earlier failure does not halt the next rollout.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, {rest: true, bake: 30m}], tolerate: 0}}
  - {at: 65s, fault: resource-fails, envoys: web1.b1.example.com, resource: file /etc/scenario, until: 90s}
  - {at: 120s, do: rollout-resume, on: b1}
  - {at: 130s, do: hold, on: b1, envoy: web1.b1.example.com}
  - {at: 140s, do: publish, on: b1, says: new, plan: {waves: [{match: [web2.b1.example.com]}, rest]}}
expect:
  - {at: 119s, expect: {on: b1, rollout: halted}}
  - {at: 129s, expect: {envoy: web1.b1.example.com, status: converged}}
  - {at: 300s, expect: {on: b1, rollout: finished}}
