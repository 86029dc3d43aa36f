name: a restored bolt still passes on new addresses
about: >
  The backup of b1 is older than the fallback list that its machine holds. The machine has to learn b2's next address all
  the same, because it needs that when b1 moves too.
rules: [EV-120]
catches: restored-list-ranks-too-low
bolts: {count: 2, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 30s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 1m, do: backup, bolt: b1, as: old}
  - {at: 2m, fault: move, bolts: b2}
  - {at: 4m, fault: move, bolts: b2}
  - {at: 6m, do: restore, bolt: b1, backup: old}
  - {at: 9m, fault: move, bolts: b2}
  - {at: 12m, fault: move, bolts: b1}
  - {at: 13m, do: publish, on: b1, says: after}
expect:
  - {finally: {version: after}}
