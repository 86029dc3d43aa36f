name: orders go through at a restored bolt
about: >-
  An order that comes at once waits for the moment of catching up. While the bolt is cut off it takes a freeze, and
  after the deadline any order.
rules: [BK-101, BK-102]
bolts: {count: 2, tier1: 10s, checkin: 30s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 40s, do: backup, bolt: b2, as: night}
  - {at: 50s, do: publish, on: b2, says: one}
  - {at: 100s, do: restore, bolt: b2, backup: night}
  - {at: 100001ms, id: at-once, do: pin, on: b2, hostname: db1.example.com, to: b1}
  - {at: 130s, do: backup, bolt: b2, as: later}
  - {at: 139s, fault: isolate, bolts: [b2], until: 200s}
  - {at: 140s, do: restore, bolt: b2, backup: later}
  - {at: 142s, fault: restart, bolt: b2}
  - {at: 143s, id: early, do: pin, on: b2, hostname: db2.example.com, to: b1}
  - {at: 150s, id: emergency, do: freeze, on: b2}
  - {at: 180s, id: late, do: pin, on: b2, hostname: db2.example.com, to: b1}
  - {at: 190s, id: behind, do: doctor, on: b2, check: restore}
expect:
  - {never: {on: b1, sees: b2, marked: [forked]}}
  - {finally: {answer: at-once, is: [pinned]}}
  - {finally: {answer: early, is: [BUSY]}}
  - {finally: {answer: emergency, is: [pause-ordered]}}
  - {finally: {answer: late, is: [pinned]}}
  - {finally: {answer: behind, is: [warning]}}
