name: leave with a successor
about: >-
  A bolt changes its key. The successor inherits patterns and their age, and the old key is gone for good. Its envoys are
  adopted by the others meanwhile, and a rebalance brings them to the successor.
rules: [VI-7, PL-26]
bolts: {count: 3, also: [heir], patterns: "*.{name}.example.com", tier1: 5s, checkin: 10s, each: {heir: {patterns: ["*.b3.example.com"]}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b3, envoys: 20, hostname: "web{n}.b3.example.com"}
  - {at: 40s, do: leave, bolt: b3, successor: heir}
  - {at: 50s, do: invite, on: b1, as: any, ttl: 1h}
  - {at: 55s, do: join, bolt: heir, via: b1, with: any}
  - {at: 90s, do: rebalance, on: b1}
expect:
  - {finally: {bolt: b3, is: left}}
  - {finally: {bolt: heir, is: member}}
  - {finally: {members: [b1, b2, heir]}}
  - {at: 89s, expect: {on: heir, serves: 0}}
  - {finally: {on: heir, serves: 20}}
  - {always: {token: any, admits: nobody}}
settle: 90s
