name: the base of a rollout is lost
about: The rollout goes on, and the machines that wait for their wave keep the version that they have.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b3, says: one}
  - {at: 39s, fault: delay, to: b1, by: 20s..20s, until: 47s}
  - {at: 40s, do: publish, on: b1, says: two}
  - {at: 46s, fault: lose-disk, bolt: b1, until: 50s}
  - {at: 60s, do: publish, on: b3, says: three, plan: {waves: [{canaries: 1}, rest], bake: 10m}, despite: BOLT_CUT_OFF}
  - {at: 90s, do: repair}
