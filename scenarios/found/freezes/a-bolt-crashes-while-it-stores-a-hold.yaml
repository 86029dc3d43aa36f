name: a bolt crashes while it stores a hold
about: Its disk is slow, so the hold is lost and the rollout halts. That is the known limitation hold-not-stored.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.*]}, rest]}}
  - {at: 71s, fault: disk-slow, bolt: b1, by: 2s, until: 75s}
  - {at: 72s, do: vigo-hold, envoys: web1.b1.example.com, for: 8m}
  - {at: 72100ms, fault: power-cut, bolt: b1, until: 80s}
  - {at: 73s, fault: agent-crash, envoys: web1.b1.example.com, until: 3m}
expect:
  - {sometimes: {on: b1, rollout: halted}}
