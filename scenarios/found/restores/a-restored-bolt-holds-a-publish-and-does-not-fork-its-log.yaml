name: a restored bolt holds a publish, and does not fork its log
about: It is cut off from the peer that has its later rows. It expects nothing, so an oracle has to notice the bug.
catches: restored-bolt-does-not-hold-publish
bolts: {count: 2, checkin: 30s}
settle: 8m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 40s, do: backup, bolt: b2, as: night}
  - {at: 50s, do: publish, on: b2, says: one}
  - {at: 99s, fault: isolate, bolts: [b2], until: 140s}
  - {at: 100s, do: restore, bolt: b2, backup: night}
  - {at: 110s, do: publish, on: b2, says: two}
exercise: [repair, list, doctor]
