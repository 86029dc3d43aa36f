name: every address changes at once
about: >-
  All bolts restart with new addresses in a network
  without multicast, and dial each other in vain
  (after bitnami/bitnami-docker-redis-cluster#38).
  Watch them stay apart until an operator tells them
  where a peer is.
bolts: {count: 4, tier1: 5s, multicast: false}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  # With multicast, they would find each other by themselves.
  - {at: 12s, fault: move, bolts: [b1, b2, b3, b4]}
  # The operator does what the manual advises for each bolt's status.
  - {at: 35s, do: repair}
expect:
  - {at: 34s, expect: {on: b1, isolated: true}}
  - {finally: {that: every link is up}}
  - {finally: {that: all rosters equal}}
settle: 40s
