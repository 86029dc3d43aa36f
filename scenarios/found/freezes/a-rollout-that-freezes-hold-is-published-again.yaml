name: a rollout that freezes hold is published again
about: >-
  With --staged, as the status advises, the new rollout leaves the frozen machines out and finishes. Without it, the
  version would have no waves.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: new, staged: true}
  - {at: 62s, do: freeze, on: b1, pattern: web2.*, for: 6m}
  - {at: 62s, do: freeze, on: b1, pattern: web3.*, for: 6m}
  - {at: 160s, do: publish, on: b1, says: new, staged: true}
expect:
  - {at: 155s, expect: {on: b1, check: rollout, is: warning}}
  - {at: 165s, expect: {on: b1, check: rollout, is: ok}}
  - {at: 180s, expect: {on: b1, rollout: finished}}
