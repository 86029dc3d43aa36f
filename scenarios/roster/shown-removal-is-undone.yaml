name: a removal that a bolt knows only by its grounds is undone
about: The bolt is off again while the recovery key cuts its remover off. It starts as removed, and is a member once it meets one.
rules: [GS-103, GS-104]
bolts: {count: 4}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: crash, bolt: b3, until: 90s}
  - {at: 40s, do: leave, bolt: b1, successor: b4}
  - {at: 50s, do: admit, bolts: b4, by: b2}
  - {at: 54s, do: invite, on: b4, as: unused}
  - {at: 55s, do: mark, bolt: b4, as: trusted}
  - {at: 60s, do: remove, on: b4, bolt: b3}
  - {at: 61s, fault: stop, bolt: b1}
  - {at: 110s, fault: power-cut, bolt: b3, until: 140s}
  - {at: 120s, do: remove, on: b2, bolt: b4, cut: trusted, recovery: true}
  - {at: 130s, fault: isolate, bolts: [b3], until: 160s}
  - {at: 200s, fault: isolate, bolts: [b3], until: 240s}
  - {at: 210s, fault: power-cut, bolt: b3, until: 215s}
expect:
  - {at: 100s, expect: {bolt: b3, is: removed}}
  - {at: 150s, expect: {bolt: b3, is: removed}}
  - {at: 195s, expect: {bolt: b3, is: member}}
  - {at: 230s, expect: {bolt: b3, is: member}}
  - {finally: {members: [b2, b3]}}
