name: time to heal
about: >-
  Three times a bolt is cut off for a minute or more
  and misses a write. Watch how soon the others notice
  that, and how soon it has caught up once the network
  is back.
bolts: {count: 3}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, fault: isolate, bolts: b3, until: 70s}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 90s, fault: isolate, bolts: b2, until: 165s}
  - {at: 100s, do: publish, on: b1, says: second}
  - {at: 185s, fault: isolate, bolts: b1, until: 285s}
  - {at: 195s, do: publish, on: b2, says: third}
expect:
  # A bound is on the worst of all three splits.
  - {figure: link_down_worst, at_most: 4s}
  - {figure: heal, at_most: 1s}
  - {finally: {that: one policy everywhere}}
settle: 20s
