name: folder of a bolt that published without it
about: A bolt's first policy is published there, but not from its folder. After a restart it still has to refuse a folder that lacks another bolt's version.
seed: 1
bolts: {count: 2, tier1: 2s, tier2: 30s, checkin: 10s}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish, on: b2, says: first}
  - {at: 30s, do: publish-crates, on: b1, says: second, lines: [{match: "*", crates: [web]}]}
  - {at: 40s, fault: restart, bolt: b2}
  - {at: 60s, do: publish-crates, on: b2, says: third, lines: [{match: "*", crates: [db]}], stacks: checked}
