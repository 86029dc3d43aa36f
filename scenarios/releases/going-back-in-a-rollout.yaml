name: a bolt goes back in a halted rollout
about: It opens its data with the rows of the rollout, keeps the halt, and follows the resume.
rules: [RL-3]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, staged: true}
  - {at: 65s, do: rollout-halt, on: b2}
  - {at: 70s, do: downgrade, bolts: b3}
  - {at: 2m, do: rollout-resume, on: b1}
  - {at: 8m, do: upgrade, bolts: b3}
expect:
  - {at: 115s, expect: {on: b3, rollout: halted, wave: 1}}
  - {at: 7m, expect: {on: b3, rollout: finished}}
  - {finally: {version: new}}
