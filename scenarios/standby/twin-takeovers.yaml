name: standby and third bolt both take over
about: >-
  The primary dies while the two others are apart, and both declare it dead. The third bolt adopts nobody: its
  machines go to the standby, which knows who was taken out.
rules: [SB-15, SB-16]
settle: 90s
bolts:
  count: 3
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2, sync: one}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, beside: b3, hostname: "web{n}.b1.example.com"}
  - {at: 39s, fault: agent-crash, envoys: web1.b1.example.com, until: 70s}
  - {at: 40s, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 40100ms, fault: power-cut, bolt: b1, until: 200s}
  - {at: 41s, fault: partition, groups: [[b2], [b3]], until: 120s}
  - {at: 50s, do: promote, on: b2, id: standby}
  - {at: 65s, do: takeover, on: b3, bolt: b1, id: third}
  - {at: 230s, do: return, on: b2, bolt: b1}
  - {at: 240s, do: rebalance, on: b2}
expect:
  - {finally: {answer: standby, is: [promoted]}}
  - {finally: {answer: third, is: [fenced]}}
  - {always: {on: b3, serves: 0}}
  - {at: 199s, expect: {on: b2, serves: 3}}
  - {finally: {on: b1, serves: 3}}
