name: a bolt restarts while it waits for one that has come back to a rollout
about: It listens for reports before it finishes the rollout.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 11s, do: enroll, on: b2, envoys: 4, hostname: "db{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, fault: crash, bolt: b2, until: 80s}
  - {at: 70s, do: publish, on: b1, says: new, plan: {waves: [{match: ["web*.b1.example.com"]}, {rest: true, bake: 30m}]}, despite: BOLT_CUT_OFF}
  - {at: 200s, fault: partition, groups: [[b1], [b2]], until: 203s}
  - {at: 201s, fault: restart, bolt: b1}
expect:
  - {at: 199s, expect: {on: b1, rollout: running, wave: 2}}
  - {at: 300s, expect: {version: new, envoys: "db*.b2.example.com", at_most: 2}}
