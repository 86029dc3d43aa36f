name: an earlier bolt overlooks the multicast of a new incarnation
about: >-
  It compares the numbers of the heartbeats with that of the last one before.
seed: 147001092
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {tier1: 12s, release: ab8d57b0}, b2: {release: ab8d57b0}}}
settle: 3m46s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2m14s786ms, fault: clone, bolt: b1, as: clone-134786}
  - {at: 2m17s714ms, fault: partition, groups: [[b1], [b2]], until: 2m50s711ms}
  - {at: 2m52s, fault: power-cut, bolt: clone-134786}
  - {at: 2m52s1ms, fault: power-cut, bolt: clone-134786}
  - {at: 3m33s, do: repair, activate: false}
  - {at: 3m48s, do: repair, activate: false}
  - {at: 4m3s, do: repair, activate: false}
expect:
  - {finally: {that: everyone sees everyone fresh}}
