name: a stale peer
about: >-
  The process of b3 stands still, and after three
  missed heartbeats the others mark it as stale
  without removing it. When it wakes, watch it fetch
  the version that it missed and pass it on to its
  machines.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 3s, do: publish, on: b1, says: first}
  - {at: 4s, do: enroll, on: [b1, b2, b3], envoys: 2,
     hostname: "web{n}.{name}.example.com"}
  # As in a suspended virtual machine, its connections stay open.
  - {at: 12s, fault: pause, bolt: b3, until: 45s}
  - {at: 20s, do: publish, on: b1, says: second}
expect:
  - {at: 35s, expect: {on: b1, sees: b3, marked: [stale]}}
  - {never: {on: b1, sees: b2, marked: [stale]}}
  # Only an operator removes a bolt.
  - {always: {on: b1, members: [b1, b2, b3]}, from: 5s}
  - {within: 15s after heal, expect: {that: everyone sees everyone fresh}}
  - {finally: {version: second}, despite_faults: true}
settle: 40s
