name: concurrent publishes are named until the next one
about: >-
  Nobody is fenced, so the longer branch wins, although the other side has published later. Every bolt warns of that,
  also after a restart, until somebody publishes at a bolt that has both.
rules: [PO-102]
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
  - {at: 80s, do: publish, on: b1, says: last}
  - {at: 160s, fault: crash, bolt: b2, until: 170s}
  - {at: 200s, do: publish, on: b3, says: both}
expect:
  - {at: 99s, expect: {on: b1, rivals: 0}}
  - {at: 199s, expect: {on: b1, gives: fifth}}
  - {at: 199s, expect: {on: b1, rivals: 1}}
  - {at: 199s, expect: {on: b2, rivals: 1}}
  - {at: 199s, expect: {on: b3, rivals: 1}}
  - {finally: {on: b1, rivals: 0}}
  - {finally: {on: b2, rivals: 0}}
settle: 60s
