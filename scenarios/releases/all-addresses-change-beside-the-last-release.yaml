name: all addresses change beside the last release
about: A bolt of the last release finds the others by their hints, although they do not hear it. So it does once it is upgraded.
rules: [GS-25, GS-122]
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: downgrade, bolts: b3}
  - {at: 60s, fault: multicast-cut, from: [b3], until: 250s}
  - {at: 61s, fault: move, bolts: [b1, b2, b3]}
  - {at: 120s, do: upgrade, bolts: b3}
  - {at: 180s, fault: move, bolts: [b1, b2, b3]}
expect:
  - {at: 110s, expect: {that: every link is up}}
  - {at: 230s, expect: {that: every link is up}}
settle: 1m
