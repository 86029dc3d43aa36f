name: an old bolt resumes a drain that it is ending
about: >-
  On a slow disk, a bolt of ab8d57b0 takes a resume while it stores the end of its drain, and the drain comes back.
seed: 140005468
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, fault: disk-slow, bolt: b3, by: 300ms, until: 2m26s463ms}
  - {at: 2m18s713ms, do: drain, on: b3, bolt: b3, rate: 2}
  - {at: 2m19s795ms, do: drain-order, on: b3, bolt: b3, order: activate}
  - {at: 2m19s929ms, do: drain-order, on: b3, bolt: b3, order: resume}
  - {at: 2m20s772ms, do: drain-order, on: b3, bolt: b3, order: activate}
  - {at: 4m18s, do: repair, activate: false}
  - {at: 4m33s, do: repair, activate: false}
  - {at: 4m48s, do: repair, activate: false}
expect:
  - {finally: {on: b1, sees: b3, not: [draining]}}
