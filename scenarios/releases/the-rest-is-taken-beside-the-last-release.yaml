name: the rest is taken beside the last release
about: A bolt of the last release follows the claim, and so does one that goes back later.
rules: [VI-26]
bolts: {count: 3, tier1: 5s, each: {b3: {release: 0.7.0}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, id: claim, do: claim, bolt: b1, patterns: [], take_rest: true}
  - {at: 70s, do: downgrade, bolts: b2}
  - {at: 110s, do: upgrade, bolts: b2}
expect:
  - {finally: {answer: claim, is: [reconfigured]}}
  - {at: 109s, expect: {on: b2, owner_of: mail1, is: b1}}
  - {at: 109s, expect: {on: b3, owner_of: mail1, is: b1}}
  - {finally: {on: b2, owner_of: mail1, is: b1}}
  - {finally: {that: all rosters equal}}
