name: no check misses a vacant bolt
about: Of two bolts, one is drained and off. The other passes its checks, also after a restart.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b2}
  - {at: 90s, fault: crash, bolt: b2, until: 6m}
  - {at: 3m, fault: restart, bolt: b1}
expect:
  - {at: 170s, expect: {on: b1, check: peer b2, is: ok}}
  - {at: 170s, expect: {on: b1, check: isolation, is: ok}}
  - {at: 170s, expect: {on: b1, check: multicast, is: ok}}
  - {at: 5m, expect: {on: b1, check: peer b2, is: ok}}
  - {at: 5m, expect: {on: b1, check: isolation, is: ok}}
  - {at: 5m, expect: {on: b1, check: removals, is: ok}}
