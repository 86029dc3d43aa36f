name: a peer sleeps through a goodbye
about: >-
  b4 leaves while b3 stands still, so b3 wakes with a
  roster in which b4 is a member (after
  akkadotnet/akka.net#8467). Watch b3 learn of the
  departure, instead of bringing b4 back.
bolts: {count: 4, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 10s, fault: pause, bolt: b3, until: 45s}
  # Leaving adds a row to the roster, and no merge ever drops a row.
  - {at: 15s, do: leave, bolt: b4}
  - {at: 35s, fault: power-cut, bolt: b4}
expect:
  - {at: 44s, expect: {on: b3, members: [b1, b2, b3, b4]}}
  - {always: {on: b1, members: [b1, b2, b3]}, from: 25s}
  - {within: 15s after heal, expect: {on: b3, members: [b1, b2, b3]}}
settle: 30s
