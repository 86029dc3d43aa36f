name: the rest is inherited
about: The names of a drained bolt do not fall to the rest. The rest itself goes to the standby of its bolt, and to that bolt's successor.
rules: [VI-26]
bolts:
  count: 4
  tier1: 5s
  each: {b2: {take_rest: true, peers: {standby: b3}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: drain, on: b1, bolt: b1}
  - {at: 30s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 40s, do: drain, on: b1, bolt: b2}
  - {at: 50s, do: drain-order, on: b1, bolt: b2, order: activate}
  - {at: 60s, do: leave, bolt: b2, successor: b4}
expect:
  - {at: 29s, expect: {on: b2, owner_of: web1.b1.example.com, is: nobody}}
  - {at: 29s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {at: 49s, expect: {on: b1, owner_of: mail1, is: b3}}
  - {finally: {on: b3, owner_of: mail1, is: b2}}
  - {finally: {on: b1, members: [b1, b3, b4]}}
