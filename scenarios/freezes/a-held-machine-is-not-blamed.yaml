name: a held machine that is switched off halts no rollout
about: It has the version when it is held, and its bolt restarts while it is off. The rollout finishes without it.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.*"]}, rest]}}
  - {at: 70s, do: vigo-hold, envoys: web1.b2.example.com, for: 8m}
  - {at: 72s, fault: agent-crash, envoys: web1.b2.example.com, until: 6m}
  - {at: 80s, fault: restart, bolt: b2}
expect:
  - {at: 69s, expect: {envoys: web1.b2.example.com, version: new}}
  - {never: {on: b2, rollout: halted}}
  - {at: 5m, expect: {on: b1, rollout: finished}}
  - {at: 5m, expect: {on: b1, check: hold, is: warning}}
  - {at: 10m, expect: {on: b1, check: hold, is: ok}}
