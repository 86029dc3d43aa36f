name: a bolt ignores the skip of a bolt that it does not accept
about: The bolt that took the order says who holds the rollout now. It finishes once the skip is repeated there.
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {accept: [b3]}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.*"]}, rest]}}
  - {at: 65s, fault: isolate, bolts: b3, until: 10m}
  - {at: 4m, do: rollout-skip, on: b2, bolt: b3}
  - {at: 6m, do: rollout-skip, on: b1, bolt: b3}
expect:
  - {at: 350s, expect: {on: b2, check: rollout, is: warning}}
  - {at: 380s, expect: {on: b2, check: rollout, is: ok}}
  - {at: 9m, expect: {on: b2, rollout: finished}}
