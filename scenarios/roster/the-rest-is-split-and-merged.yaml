name: the rest is split and merged
about: A founder changes from the pattern * to the rest. Two bolts take patterns out of it; one gives them back and the other leaves. At no moment is a name without an owner.
rules: [VI-26]
bolts:
  count: 3
  tier1: 5s
  each: {b1: {patterns: "*"}, b2: {patterns: "db*"}, b3: {patterns: "web*"}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: claim, bolt: b1, patterns: [], take_rest: true}
  - {at: 10s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b2, hostname: mail1}
  - {at: 31s, id: second, do: claim, bolt: b2, patterns: ["db*"], take_rest: true}
  - {at: 32s, id: overlap, do: claim, bolt: b2, patterns: ["db*", "w*"]}
  - {at: 40s, do: claim, bolt: b2, patterns: []}
  - {at: 50s, do: leave, bolt: b3}
expect:
  - {from: 1s, never: {on: b1, owner_of: db1, is: nobody}}
  - {from: 1s, never: {on: b1, owner_of: web1, is: nobody}}
  - {at: 29s, expect: {on: b3, owner_of: db1, is: b2}}
  - {at: 29s, expect: {on: b2, owner_of: web1, is: b3}}
  - {finally: {on: b1, serves: 1}}
  - {finally: {answer: second, is: [PATTERN_OVERLAP]}}
  - {finally: {answer: overlap, is: [PATTERN_OVERLAP]}}
  - {finally: {on: b2, owner_of: db1, is: b1}}
  - {finally: {on: b2, owner_of: web1, is: b1}}
