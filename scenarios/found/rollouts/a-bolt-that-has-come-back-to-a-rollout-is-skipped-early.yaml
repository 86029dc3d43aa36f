name: a bolt that has come back to a rollout is skipped early
about: The skip counts, although that bolt has passed the present wave.
catches: skip-is-not-written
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
  - {at: 100s, do: rollout-skip, on: b1, bolt: b2}
expect:
  - {at: 100s, expect: {on: b1, rollout: running, wave: 1}}
  - {at: 250s, expect: {on: b1, rollout: finished}}
