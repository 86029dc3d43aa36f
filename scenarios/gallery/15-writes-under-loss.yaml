name: writes under loss
about: >-
  One packet in twenty is lost, while an operator
  publishes three versions. Watch repeated datagrams
  and streams bring each of them to all five bolts
  within the bounds that the scenario sets.
bolts: {count: 5}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  # Raise the share to see the bounds break.
  - {at: 15s, fault: loss, share: 5%, until: 50s}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 30s, do: publish, on: b3, says: second}
  - {at: 40s, do: publish, on: b5, says: third}
expect:
  - {figure: write_median, at_most: 1s}
  - {figure: write_worst, at_most: 3s}
  - {finally: {that: one policy everywhere}}
settle: 20s
