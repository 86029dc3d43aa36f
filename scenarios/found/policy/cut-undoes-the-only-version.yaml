name: a cut undoes the only version
about: The founder does not publish it again in its own name, so a bolt that has missed it never serves it. An operator who wants it may publish it unchanged.
bolts: {count: 4, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 12s, do: invite, on: b4, as: last}
  - {at: 15s, do: mark, bolt: b4, as: theft}
  - {at: 16s, fault: crash, bolt: b3, until: 60s}
  - {at: 20s, do: publish, on: b4, says: one}
  - {at: 30s, fault: stop, bolt: b4}
  - {at: 30s, do: remove, on: b1, bolt: b4, recovery: true, cut: theft}
  - {at: 100s, do: publish, on: b2, says: one}
expect:
  - {at: 99s, expect: {on: b3, gives: none}}
  - {finally: {on: b3, gives: one}}
