name: two bolts take the rest
about: Each takes it on its side of a split. Afterwards all agree on the older claim, and show the conflict until the other bolt gives up.
rules: [VI-26]
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, fault: partition, groups: [[b1, b2], [b3]], until: 40s}
  - {at: 22s, do: pin, on: b1, hostname: db1, to: b1}
  - {at: 25s, do: claim, bolt: b2, patterns: [], take_rest: true}
  - {at: 26s, do: claim, bolt: b3, patterns: [], take_rest: true}
  - {at: 70s, do: claim, bolt: b2, patterns: []}
expect:
  - {at: 39s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {at: 69s, expect: {on: b1, owner_of: mail1, is: b3}}
  - {at: 69s, expect: {on: b2, owner_of: db1, is: b1}}
  - {at: 69s, expect: {on: b1, check: roster, is: warning}}
  - {finally: {on: b1, check: roster, is: ok}}
