name: pages of a copy end at their size
about: >-
  A primary has so many enrollment tokens that their setting fills a page by itself. Its first copy is whole all the
  same, and a check finds no difference, because the standby ends each page at the same record.
rules: [SB-9]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  tiny: [copy-page]
  each:
    b1: {peers: {standby: b2}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: enroll, on: b1, envoys: 40, hostname: "web{n}.b1.example.com"}
  - {at: 11s, do: make-token, on: b1, as: t1, hostnames: "{id}.group1.b1.example.com"}
  - {at: 12s, do: make-token, on: b1, as: t2, hostnames: "{id}.group2.b1.example.com"}
  - {at: 13s, do: make-token, on: b1, as: t3, hostnames: "{id}.group3.b1.example.com"}
  - {at: 14s, do: make-token, on: b1, as: t4, hostnames: "{id}.group4.b1.example.com"}
  - {at: 15s, do: make-token, on: b1, as: t5, hostnames: "{id}.group5.b1.example.com"}
  - {at: 16s, do: make-token, on: b1, as: t6, hostnames: "{id}.group6.b1.example.com"}
  - {at: 17s, do: make-token, on: b1, as: t7, hostnames: "{id}.group7.b1.example.com"}
  - {at: 18s, do: make-token, on: b1, as: t8, hostnames: "{id}.group8.b1.example.com"}
  - {at: 19s, do: make-token, on: b1, as: t9, hostnames: "{id}.group9.b1.example.com"}
  - {at: 20s, do: make-token, on: b1, as: t10, hostnames: "{id}.group10.b1.example.com"}
  - {at: 21s, do: make-token, on: b1, as: t11, hostnames: "{id}.group11.b1.example.com"}
  - {at: 22s, do: make-token, on: b1, as: t12, hostnames: "{id}.group12.b1.example.com"}
  - {at: 30s, do: admit, bolts: b2, by: b1}
  - {at: 60s, id: check, do: peer-check, on: b1}
expect:
  - {at: 90s, expect: {answer: check, is: [peer-checked]}}
  - finally: {on: b2, copy_of: b1, is: current}
