name: a thief shows a removal by a successor of its own
about: >-
  The stolen founder was removed, and the thief names a successor that removes b3. Once b3 has a member's rows, these
  grounds count for nothing, however often they are shown.
rules: [GS-103]
bolts: {count: 5}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: mark, bolt: b1, as: trusted}
  - {at: 30s, fault: partition, groups: [[b2, b3], [b1, b4, b5]], until: 3m}
  - {at: 35s, do: remove, on: b2, bolt: b1, cut: trusted, recovery: true}
  - {at: 40s, do: leave, bolt: b1, successor: b5}
  - {at: 50s, do: admit, bolts: b5, by: b4}
  - {at: 60s, id: forged, do: remove, on: b5, bolt: b3}
  - {at: 2m50s, fault: stop, bolt: b2, until: 4m}
  - {at: 3m40s, id: kept, do: pin, on: b3, hostname: web1.example.com, to: b3}
expect:
  - {finally: {answer: forged, is: [removed]}}
  - {at: 3m35s, expect: {bolt: b3, is: member}}
  - {finally: {answer: kept, is: [pinned]}}
  - {finally: {members: [b2, b3, b4]}}
