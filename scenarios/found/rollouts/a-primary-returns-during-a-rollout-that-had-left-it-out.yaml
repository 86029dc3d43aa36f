name: a primary returns during a rollout that had left it out
about: The rollout waits for it again, so its machines do not get the version all at once.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true, peers: {standby: b2}}, b2: {standalone: true}}}
settle: 2m
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 6s, do: enroll, on: b1, envoys: 3, hostname: "db{n}.b1.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 40s, fault: crash, bolt: b1, until: 4m10s}
  - {at: 55s, do: promote, on: b2}
  - {at: 4m, do: publish, on: b2, says: two, harm: {does: fails, envoys: "db*.b1.example.com"}, plan: {waves: [{canaries: 1}, {match: ["web*.b1.example.com"], bake: 30m}, {rest: true, bake: 30m}]}}
  - {at: 4m15s, do: return, on: b1, bolt: b1}
  - {at: 4m18s, do: rebalance, on: b1}
expect:
  - {at: 6m, expect: {harmed: fails, at_most: 1}}
