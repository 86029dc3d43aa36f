# vigosim sweep scenarios/sweeps/tier1.yaml --set tier1=2s,5s,10s,30s,60s
name: what heartbeats cost and gain
about: Three or more bolts write under loss. Then b3 is cut off for five minutes, while the others write. The interval tier1 decides how soon it is marked as stale, and how much the bolts send.
bolts: {count: 5, tier1: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 60s, fault: loss, share: 20%, until: 360s}
  - {at: 70s, do: publish, on: b1, says: v1}
  - {at: 107s, do: publish, on: b2, says: v2}
  - {at: 144s, do: publish, on: b1, says: v3}
  - {at: 181s, do: publish, on: b2, says: v4}
  - {at: 218s, do: publish, on: b1, says: v5}
  - {at: 255s, do: publish, on: b2, says: v6}
  - {at: 292s, do: publish, on: b1, says: v7}
  - {at: 400s, fault: isolate, bolts: b3, until: 700s}
  - {at: 450s, do: publish, on: b1, says: v8}
