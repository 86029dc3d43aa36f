name: leavers stop dialling
about: Four bolts leave. One runs on, one restarts, and two restart after their keys were removed, of which one has missed other rows. Members refuse their connections with the row by which they are out, and that ends the dialling.
rules: [GS-21]
bolts: {count: 6, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6], by: b1}
  - {at: 60s, do: leave, bolt: b3}
  - {at: 70s, do: leave, bolt: b4}
  - {at: 80s, do: leave, bolt: b5}
  - {at: 90s, do: leave, bolt: b6}
  - {at: 100s, do: remove, bolt: b6, on: b1}
  - {at: 110s, do: remove, bolt: b5, on: b1}
  - {at: 120s, fault: crash, bolt: b4, until: 125s}
  - {at: 120s, fault: crash, bolt: b5, until: 125s}
  - {at: 120s, fault: crash, bolt: b6, until: 125s}
expect:
  - {finally: {bolt: b4, is: left}}
  - {finally: {members: [b1, b2]}}
settle: 60s
