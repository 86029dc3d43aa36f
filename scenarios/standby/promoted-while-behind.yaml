name: a standby is promoted while it is behind
about: >-
  The standby is off while the primary publishes four times, and the primary dies. Machines keep their version at the
  promoted standby. The fix that is published there stays live when the primary starts again, and after its return.
rules: [PO-101, PO-102, PO-103]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {standalone: true, peers: {standby: b2, sync: none}}
    b2: {standalone: true}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 50s, fault: crash, bolt: b2, until: 100s}
  - {at: 60s, do: publish, on: b1, says: second}
  - {at: 61s, do: publish, on: b1, says: third}
  - {at: 62s, do: publish, on: b1, says: fourth}
  - {at: 63s, do: publish, on: b1, says: fifth}
  - {at: 90s, fault: crash, bolt: b1, until: 200s}
  - {at: 110s, do: promote, on: b2}
  - {at: 160s, do: publish, on: b2, says: fix}
  - {at: 260s, do: return, on: b2, bolt: b1}
  - {at: 270s, do: rebalance, on: b2}
  - {at: 320s, do: publish, on: b1, says: fix}
expect:
  - {at: 159s, expect: {on: b2, gives: first}}
  - {at: 159s, expect: {on: b2, machines_ahead: 2}}
  - {at: 159s, expect: {envoy: web1.b1.example.com, applied: fifth}}
  - {at: 190s, expect: {envoy: web1.b1.example.com, applied: fix}}
  - {at: 190s, expect: {on: b2, machines_ahead: 0}}
  - {at: 259s, expect: {on: b1, gives: fix}}
  - {at: 259s, expect: {envoy: web1.b1.example.com, applied: fix}}
  - {at: 319s, expect: {on: b1, serves: 2}}
  - {at: 319s, expect: {on: b1, rivals: 4}}
  - {at: 319s, expect: {on: b2, rivals: 4}}
  - {finally: {on: b2, rivals: 0}}
  - {finally: {envoy: web2.b1.example.com, applied: fix}}
