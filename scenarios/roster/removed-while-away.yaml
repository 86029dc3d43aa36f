name: removed while away
about: >-
  A bolt is cut off, meanwhile others are invited, and it is removed. What removed it names rows that it never got, and nobody gives
  them to one that is out. It knows that it is out all the same, and its agents turn to the others.
rules: [PL-26]
bolts: {count: 4, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: isolate, bolts: b3, until: 120s}
  - {at: 70s, do: admit, bolts: b4, by: b1}
  - {at: 80s, do: remove, on: b1, bolt: b3}
  - {at: 200s, do: invite, on: b3, as: late, id: late}
expect:
  - {at: 119s, expect: {bolt: b3, is: member}}
  - {finally: {bolt: b3, is: removed}}
  - {finally: {answer: late, is: [NOT_A_MEMBER]}}
  - {finally: {that: every envoy served}}
settle: 2m
