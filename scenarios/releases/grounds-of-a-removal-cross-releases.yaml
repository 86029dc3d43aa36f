name: the grounds of a removal cross releases
about: >-
  A successor removes two bolts that are off, one of each release. The only member that they know runs the last release,
  and shows both the grounds.
rules: [GS-102]
bolts: {count: 5, each: {b2: {release: 0.7.0}, b4: {release: 0.7.0}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, fault: crash, bolt: b3, until: 90s}
  - {at: 30s, fault: crash, bolt: b4, until: 90s}
  - {at: 40s, do: leave, bolt: b1, successor: b5}
  - {at: 50s, do: admit, bolts: b5, by: b2}
  - {at: 60s, do: remove, on: b5, bolt: b3}
  - {at: 65s, do: remove, on: b5, bolt: b4}
  - {at: 70s, fault: stop, bolt: b1}
  - {at: 2m30s, do: upgrade, bolts: b2}
  - {at: 4m, do: upgrade, bolts: b4}
expect:
  - {at: 2m25s, expect: {bolt: b3, is: removed}}
  - {at: 2m25s, expect: {bolt: b4, is: removed}}
