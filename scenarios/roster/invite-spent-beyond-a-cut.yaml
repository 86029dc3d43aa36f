name: an invite is spent beyond a cut
about: A key-bound invite is used at a bolt that the other side of a split removes. The admission does not count, but the invite stays spent, and every member comes to know that.
rules: [RO-15]
bolts: {count: 4, tier1: 5s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: invite, on: b1, as: key, for: b4}
  - {at: 30s, fault: partition, groups: [[b1], [b2, b3, b4]], until: 90s}
  - {at: 40s, do: join, bolt: b4, with: key, via: b3}
  - {at: 50s, fault: stop, bolt: b4}
  - {at: 60s, do: remove, on: b1, bolt: b3}
expect:
  - {at: 89s, expect: {invite: key, on: b1, is: open}}
  - {within: 15s after heal, expect: {invite: key, on: b1, is: spent}}
  - {finally: {invite: key, on: b2, is: spent}}
  - {always: {on: b1, rows_of: b2, at_most: 1}}
  - {finally: {that: all rosters equal}}
