name: all addresses changed at once
about: The whole site is renumbered. Hints by multicast carry the new addresses, and streams come back without anyone's help.
bolts: {count: 4, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 120s, fault: move, bolts: [b2, b3, b4]}
  - {at: 120s, do: repoint, on: b2, bolt: b1, to: "b1:1530"}
expect:
  - {within: 90s after heal, expect: {that: every link is up}}
  - {finally: {that: everyone sees everyone fresh}}
