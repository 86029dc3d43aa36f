name: one suspect machine at each of two bolts pauses the rollout
about: The budget for failures is that of all bolts together. It expects nothing, so an oracle has to notice the bug.
catches: budget-counted-per-bolt
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 6s, do: enroll, on: [b1, b2], hostname: "first.{name}.example.com"}
  - {at: 8s, do: enroll, on: [b1, b2], envoys: 10, hostname: "web{n}.{name}.example.com"}
  - {at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: ["first*"]}, {rest: true, bake: 1m}]}}
  - {at: 95s, until: 110s, fault: resource-fails, envoys: "first*", resource: file /etc/scenario}
