name: a rebalance keeps a machine that took a left offer
about: >
  A reassign is refused, because its target crashes after it has stored the offer. The machine takes that offer when its
  own bolt is stopped. It is then placed by the operator, so a rebalance leaves it at the target.
bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b1: {peers: {standby: b2, sync: none}}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 12s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: crash-at-write, bolt: b2, moment: after-sync, until: 43s}
  - {at: 40s3ms, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2, id: move}
  - {at: 1m, fault: stop, bolt: b1, until: 70s}
  - {at: 2m, do: rebalance, on: b1}
expect:
  - {finally: {answer: move, is: [TARGET_UNAVAILABLE]}}
  - {finally: {on: b2, serves: 1}}
