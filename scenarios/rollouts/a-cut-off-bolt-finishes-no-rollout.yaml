name: a bolt that is cut off finishes no rollout
about: The version cuts off only the machines of b1. b3 loses the others in the first wave, and takes neither a skip nor another staged publish.
rules: [WV-132]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web1.b3.*"]}, {match: ["web1.*"]}, rest], guard: 1m}, harm: {does: cuts-off, envoys: "*.b1.example.com"}}
  - {at: 65s, fault: partition, groups: [[b1, b2], [b3]], until: 4m}
  - {at: 2m, id: skip, do: rollout-skip, on: b3, bolt: b1}
  - {at: 121s, id: staged, do: publish, on: b3, says: newer, staged: true}
expect:
  - {finally: {answer: skip, is: [BOLT_CUT_OFF]}}
  - {finally: {answer: staged, is: [BOLT_CUT_OFF]}}
  - {always: {harmed: true, at_most: 1}, from: 30s}
settle: 4m
