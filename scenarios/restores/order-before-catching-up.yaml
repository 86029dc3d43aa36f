name: a restored bolt gets an order while it still makes its agents wait
about: It holds the order too, and does not fork its log.
rules: [BK-102]
bolts: {count: 2, checkin: 30s}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 40s, do: backup, bolt: b2, as: night}
  - {at: 50s, do: publish, on: b2, says: one}
  - {at: 99s, fault: isolate, bolts: [b2], until: 140s}
  - {at: 100s, do: restore, bolt: b2, backup: night}
  - {at: 120s, id: pin, do: pin, on: b2, hostname: db1.example.com, to: b1}
expect:
  - {finally: {on: b1, sees: b2, not: [forked]}}
  - {finally: {answer: pin, is: [BUSY]}}
