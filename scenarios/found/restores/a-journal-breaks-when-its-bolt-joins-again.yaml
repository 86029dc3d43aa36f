name: a journal breaks when its bolt joins again
about: >-
  A bolt is restored to before it joined. Its witness finds the break in its journal only a moment after the repair has
  let it join again, and the operator accepts that break too.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: backup, bolt: b2, as: night}
  - {at: 10s, do: admit, bolts: b2, by: b1}
  - {at: 1m, do: restore, bolt: b2, backup: night}
expect:
  - {at: 2m, expect: {bolt: b2, is: unadmitted}}
exercise: [repair, doctor]
