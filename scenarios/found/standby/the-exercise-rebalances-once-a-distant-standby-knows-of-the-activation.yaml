name: the exercise rebalances once a distant standby knows of the activation
about: >-
  A primary answers an activation before its standby has confirmed the new profile. A rebalance at that moment would find
  no machine to move, because the standby still takes the primary for drained.
seed: 4
network: {between: 150ms}
bolts:
  count: 2
  tier1: 2s
  checkin: 15s
  each:
    b1: {segment: europe, peers: {standby: b2, sync: one}}
    b2: {segment: asia, peers: {standby: b1, sync: one}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 45s, do: publish, on: b2, says: first}
expect:
  - {at: 19s, expect: {noted: joined}}
exercise: [drain, doctor]
