name: a fix after a takeover
about: >-
  A bolt publishes four times while it is cut off, and dies. A fix is published before its machines are adopted, so no
  bolt has seen their version. They get the fix all the same, and it stays live when the dead bolt starts. A publish at
  that bolt, which has the fix by then, replaces it even before the return.
rules: [PO-101, PO-103]
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com"}
  - {at: 50s, fault: partition, groups: [[b1, b2], [b3]], until: 100s}
  - {at: 60s, do: publish, on: b3, says: second}
  - {at: 61s, do: publish, on: b3, says: third}
  - {at: 62s, do: publish, on: b3, says: fourth}
  - {at: 63s, do: publish, on: b3, says: fifth}
  - {at: 90s, fault: power-cut, bolt: b3, until: 300s}
  - {at: 110s, do: takeover, on: b1, bolt: b3}
  - {at: 110s100ms, do: publish, on: b1, says: fix}
  - {at: 360s, do: publish, on: b3, says: later}
  - {at: 400s, do: return, on: b2, bolt: b3}
expect:
  - {at: 89s, expect: {envoy: web1.b3.example.com, applied: fifth}}
  - {at: 299s, expect: {envoy: web1.b3.example.com, applied: fix}}
  - {at: 359s, expect: {on: b3, gives: fix}}
  - {at: 359s, expect: {on: b2, gives: fix}}
  - {at: 359s, expect: {on: b2, rivals: 4}}
  - {at: 399s, expect: {on: b1, gives: later}}
  - {finally: {on: b1, rivals: 0}}
  - {finally: {envoy: web1.b3.example.com, applied: later}}
settle: 60s
