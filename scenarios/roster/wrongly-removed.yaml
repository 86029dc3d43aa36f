name: wrongly removed
about: >-
  A bolt turns bad and removes a younger one, whose envoys the others adopt. An elder removes the bad one with a cut before
  that: the younger bolt hears that it is a member again, and a rebalance brings its envoys home.
rules: [VI-5, PL-26]
bolts: {count: 4, patterns: "*.{name}.example.com", tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, do: enroll, on: b3, envoys: 20, hostname: "web{n}.b3.example.com"}
  - {at: 90s, do: claim, bolt: b2, patterns: ["*.b2.example.com", "*.b2.example.org"]}
  - {at: 100s, do: mark, bolt: b2, as: honest}
  - {at: 120s, do: remove, on: b2, bolt: b3}
  - {at: 200s, do: remove, on: b1, bolt: b2, cut: honest}
  - {at: 260s, do: rebalance, on: b1}
expect:
  - {at: 190s, expect: {bolt: b3, is: removed}}
  - {at: 190s, expect: {that: every envoy served}}
  - {finally: {members: [b1, b3, b4]}}
  - {finally: {bolt: b3, is: member}}
  - {finally: {on: b3, serves: 20}}
  - {finally: {that: every envoy served}}
