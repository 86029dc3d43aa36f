name: pages of a copy end at their size
about: >-
  A primary has settings and runs that fill a page before its number of records does. Its first copy is whole all the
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
  - {at: 10s, do: publish, on: b1, says: first, files: {size: 2kB, count: 30}}
  - {at: 30s, do: admit, bolts: b2, by: b1}
  - {at: 60s, id: check, do: peer-check, on: b1}
expect:
  - {at: 90s, expect: {answer: check, is: [peer-checked]}}
  - finally: {on: b2, copy_of: b1, is: current}
