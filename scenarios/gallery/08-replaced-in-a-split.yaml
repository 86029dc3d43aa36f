name: a bolt is replaced during a split
about: >-
  While two sites are apart, one of them replaces the
  dead b4 with a new server at the same address (after
  akka/akka-core#23585). After the heal, watch b1 and
  b2 drop b4 and accept the newcomer, of which they
  had never heard.
bolts:
  count: 4
  also: [fresh]
  tier1: 5s
  each:
    b3: {segment: west}
    b4: {segment: west}
    fresh: {segment: west, patterns: "*.b4.example.com"}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 10s, fault: partition, groups: [[b1, b2], [b3, b4, fresh]], until: 55s}
  - {at: 15s, fault: power-cut, bolt: b4}
  # The operator in the west signs the removal with the recovery key.
  - {at: 35s, do: remove, on: b3, bolt: b4, recovery: true}
  # A bolt is known by its key, not by its address.
  - {at: 40s, fault: take-address, bolt: fresh, from: b4}
  - {at: 45s, do: admit, bolts: fresh, by: b3}
expect:
  - {at: 54s, expect: {on: b1, members: [b1, b2, b3, b4]}}
  - {within: 30s after heal, expect: {members: [b1, b2, b3, fresh]}}
  - {finally: {on: b1, owner_of: web.b4.example.com, is: fresh}}
  - {finally: {that: every link is up}}
settle: 40s
