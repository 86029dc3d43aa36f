name: a dead member is too old to return
about: >-
  For 0.7.0, which multicasts profiles while its roster has a member of 0.6.0. An upgraded bolt drops them, and says why.
  When both get new addresses, its own hints link the two again.
rules: [RL-4, GS-122]
bolts: {count: 3, tier1: 5s, each: {b2: {release: 0.7.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: install-servers, bolts: b3, version: 0.6.0}
  - {at: 40s, fault: crash, bolt: b3}
  - {at: 80s, do: takeover, on: b1, bolt: b3}
  - {at: 100s, fault: move, bolts: [b1, b2]}
  - {at: 150s, id: publish, do: publish, on: b1, says: linked}
  - {at: 170s, do: upgrade, bolts: b2}
expect:
  - {at: 95s, expect: {on: b1, check: release of b3, is: warning}}
  - {at: 160s, expect: {answer: publish, is: [published], confirmed: true}}
  - {finally: {on: b1, check: release of b3, is: ok}}
