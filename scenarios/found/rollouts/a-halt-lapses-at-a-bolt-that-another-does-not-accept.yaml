name: a halt lapses at a bolt that another does not accept
about: The bolt that wrote the halt repeats the lapse.
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {accept: [b1]}}}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest]}}
  - {at: 70s, fault: agent-crash, envoys: web1.b1.example.com, until: 150s}
  - {at: 140s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 15m, do: rollout-status, on: b1}
  - {at: 15m, do: rollout-status, on: b3}
expect:
  - {at: 15m, expect: {on: b3, rollout: finished}}
