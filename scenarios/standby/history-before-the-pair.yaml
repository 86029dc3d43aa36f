name: history before the pair
about: >-
  A standalone server that has published gets its first standby, and so founds a pair. It can still roll back to its
  first version, and the standby gets that one with its files.
rules: [PO-131]
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {standalone: true, peers: {standby: b2}}
    b2: {standalone: true}
settle: 2m
steps:
  - {at: 1s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish-crates, on: b1, says: good, lines: [{match: "*", crates: [base, assets]}]}
  - {at: 15s, do: publish, on: b1, says: last alone}
  - {at: 30s, do: found, on: b1}
  - {at: 31s, do: admit, bolts: b2, by: b1}
  - {at: 50s, do: publish, on: b1, says: in the pair}
  - {at: 60s, fault: power-cut, bolt: b1, until: 65s}
  - {at: 80s, do: rollback, on: b1, version: 1, id: back}
expect:
  - finally: {answer: back, is: [published]}
  - finally: {envoy: web1.b1.example.com, applied: good}
  - finally: {on: b2, gives: good}
