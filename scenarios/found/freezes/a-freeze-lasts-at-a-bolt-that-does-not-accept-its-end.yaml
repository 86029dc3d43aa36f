name: a freeze lasts at a bolt that does not accept its end
about: The other bolts name that bolt as what holds the rollout.
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {accept: [b1]}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, do: freeze, on: b1}
  - {at: 50s, do: unfreeze, on: b2}
  - {at: 1m, do: publish, on: b1, says: new, plan: {waves: [{match: [web1.b1.example.com]}, rest]}}
  - {at: 7m1s, do: unfreeze, on: b3}
expect:
  - {at: 7m, expect: {on: b2, check: rollout, is: warning}}
  - {at: 9m, expect: {on: b2, rollout: finished}}
