name: a disk fills during a rollback
about: The row that announces a rollback is stored with its POLICY row or not at all, so a refused rollback leaves nothing.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 25s, do: publish, on: b1, says: second}
  - {at: 29s, fault: disk-slow, bolt: b1, by: 1s, until: 40s}
  - {at: 30s, do: roll-back-by, on: b1, versions: 1, push: true}
  - {at: 31s500ms, fault: disk-full, bolt: b1, until: 40s}
