name: a failover
about: >-
  b1 loses power, and an operator promotes its standby
  b2, which has a copy of its database. Watch the six
  machines find b2, and go home once b1 is back.
bolts:
  count: 3
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 3s, do: publish, on: b1, says: first}
  - {at: 4s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: power-cut, bolt: b1, until: 65s}
  # No bolt promotes itself: it cannot tell a dead peer from a cut link.
  - {at: 30s, do: promote, on: b2}
  # b1 runs again, but serves nobody until it is told to return.
  - {at: 75s, do: return, on: b2, bolt: b1}
  - {at: 80s, do: rebalance, on: b2}
expect:
  - {at: 64s, expect: {on: b2, serves: 6}}
  - {finally: {on: b1, serves: 6}}
  - {finally: {on: b2, copy_of: b1, is: current}}
settle: 45s
