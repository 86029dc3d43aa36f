name: all addresses change beside the last release
about: >-
  A bolt of 0.6.0 cannot read a hint, so it is sent profiles, and finds the others although they do not hear it. Once it is
  upgraded, hints do the same.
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
