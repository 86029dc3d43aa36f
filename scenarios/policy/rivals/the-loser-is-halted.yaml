name: the version that loses is halted
about: Its canary keeps it, as after any halt, and no other machine gets it. An abort finds no rollout. A rollback ends it.
rules: [PO-150]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 200s}
  - {at: 110s, do: publish, on: b1, says: staged, plan: {waves: [{match: ["web1.b1.*"]}, rest], bake: 120s}}
  - {at: 150s, do: rollout-halt, on: b1}
  - {at: 151s, do: publish, on: b3, says: other-2}
  - {at: 152s, do: publish, on: b3, says: other-3}
  - {at: 153s, do: publish, on: b3, says: other-4}
  - {at: 154s, do: publish, on: b3, says: other-5}
  - {at: 280s, id: abort, do: rollout-abort, on: b1}
  - {at: 300s, do: rollback, on: b1, version: 1}
expect:
  - {at: 279s, expect: {envoy: web1.b1.example.com, applied: staged}}
  - {at: 279s, expect: {envoy: web2.b1.example.com, applied: other-5}}
  - {finally: {answer: abort, is: [ROLLOUT_NONE]}}
  - {finally: {envoy: web1.b1.example.com, applied: good}}
