name: a bolt with a full disk holds a rollout
about: The check warns there, and at the other bolts.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest]}}
  - {at: 75s, fault: disk-full, bolt: b2, until: 16m}
  - {at: 15m, do: rollout-status, on: b1}
expect:
  - {at: 15m, expect: {on: b1, rollout: running}}
  - {at: 15m, expect: {on: b1, check: rollout, is: warning}}
  - {at: 15m, expect: {on: b2, check: rollout, is: warning}}
