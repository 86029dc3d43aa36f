name: growing
about: >-
  A standalone server with envoys enters spanner mode. Unadmitted it goes on serving them; it founds a spanner, another
  server joins and gets some of the envoys, one of them before it has even followed. One agent is down all the while, one
  hears of nothing for the crash of its server, and the disk fails in the moment of the founding. The policy that it
  published alone is the spanner's first.
rules: [GR-2, GR-3, GR-5, PO-14]
bolts:
  count: 2
  tier1: 10s
  checkin: 10s
  each: {b1: {standalone: true}}
steps:
  - {at: 1s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.any.example.org"}
  - {at: 30s, do: publish, on: b1, says: alone}
  - {at: 60s, do: grow, bolt: b1}
  - {at: 90s, do: enroll, on: b1, hostname: "early.b1.example.com", id: early}
  - {at: 119s, fault: crash-at-effect, bolt: b1, number: 2, until: 130s}
  - {at: 120s, do: found, on: b1}
  - {at: 140s, do: found, on: b1}
  - {at: 141s, do: admit, bolts: [b2], by: b1}
  - {at: 150s, fault: crash, bolt: b1, until: 160s}
  - {at: 170s, do: reassign, on: b2, envoy: web1.any.example.org, from: b1, to: b2, id: moved}
  - {at: 171s, do: reassign, on: b1, envoy: web2.any.example.org, from: b1, to: b2}
  - {at: 180s, do: enroll, on: b2, envoys: 5, hostname: "new{n}.b1.example.com"}
expect:
  - {at: 59s, expect: {on: b1, serves: 20}}
  - {at: 59s, expect: {bolt: b1, is: standalone}}
  - {at: 89s, expect: {bolt: b1, is: unadmitted}}
  - {at: 118s, expect: {on: b1, serves: 20}}
  - {at: 118s, expect: {on: b1, gives: alone}}
  - finally: {that: every envoy served}
  - finally: {answer: early, is: [NOT_A_MEMBER]}
  - finally: {answer: moved, is: [reassigned]}
  - finally: {on: b2, serves: 2}
  - finally: {on: b1, serves: 23}
  - finally: {on: b2, gives: alone}
  - finally: {that: one policy everywhere}
settle: 5m
