name: bolts get new addresses one at a time
about: >
  There is no multicast, and the bolts move six minutes apart, as the manual advises. Each has one machine, which is
  therefore the first to check in after every change, and has to get the new address then.
rules: [EV-120]
catches: first-check-in-misses-a-new-address
bolts: {count: 2, multicast: false}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 1, hostname: "web{n}.{name}.example.com"}
  - {at: 11m, fault: move, bolts: b2}
  - {at: 17m, fault: move, bolts: b1}
  - {at: 20m, do: publish, on: b1, says: after}
settle: 15m
expect:
  - {finally: {version: after}}
