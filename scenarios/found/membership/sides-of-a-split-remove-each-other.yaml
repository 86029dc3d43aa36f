name: the sides of a split remove each other
about: Each side removes every bolt of the other. No bolt dials a removed one, so the sides stay apart when the network heals.
bolts: {count: 2, tier1: 5s, tier2: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, fault: partition, groups: [[b1], [b2]], until: 90s}
  - {at: 40s, do: remove, on: b2, bolt: b1, recovery: true}
  - {at: 50s, do: remove, on: b1, bolt: b2}
expect:
  - {finally: {bolt: b1, is: member}}
  - {finally: {bolt: b2, is: member}}
