name: a drain
about: >-
  Before its maintenance, b1 hands its eight machines
  to the other bolts. Watch them move as they check
  in, and get a new version while b1 is off.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 3s, do: publish, on: b1, says: first}
  - {at: 4s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  # Any bolt takes the order. The rate is in machines a second.
  - {at: 15s, do: drain, on: b2, bolt: b1, rate: 1}
  # The maintenance, which no machine notices.
  - {at: 45s, fault: stop, bolt: b1, until: 70s}
  - {at: 50s, do: publish, on: b2, says: second}
expect:
  - {at: 14s, expect: {on: b1, serves: 8}}
  - {at: 44s, expect: {on: b1, serves: 0}}
  - {always: {that: every envoy served}, from: 44s}
  - {at: 69s, expect: {version: second}}
settle: 40s
