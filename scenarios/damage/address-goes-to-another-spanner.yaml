name: the address of a bolt passes to a bolt of another spanner
about: >-
  After redis/redis#7287 and #6174, in which two clusters merged because a pod of one got the address of a pod of the
  other. Here peers and agents refuse the stranger by its key, and find their bolt at its new address.
settle: 2m
bolts:
  count: 4
  tier1: 5s
  checkin: 10s
  each:
    b4: {spanner_id: other}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 9s, do: found, on: b4}
  - {at: 15s, do: publish, on: b4, says: foreign}
  - {at: 25s, fault: take-address, bolt: b4, from: b2}
  - {at: 35s, do: publish, on: b1, says: own}
expect:
  - {never: {envoy: web1.b2.example.com, applied: foreign}}
  - {finally: {envoy: web1.b2.example.com, applied: own}}
  - {finally: {on: b1, sees: b2, not: [link down, stale]}}
