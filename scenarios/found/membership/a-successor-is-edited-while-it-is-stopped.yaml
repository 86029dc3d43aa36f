name: a successor is edited while it is stopped
about: A successor keeps the rest through a restart, although its server.yaml lacks it. An edit counts at the next start.
rules: [GR-10]
catches: a-successor-ignores-an-edit-at-its-start
bolts:
  count: 3
  tier1: 5s
  each: {b2: {take_rest: true}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: leave, bolt: b2, successor: b3}
  - {at: 20s, do: admit, bolts: [b3], by: b1}
  - {at: 40s, fault: restart, bolt: b3}
  - {at: 50s, fault: stop, bolt: b3, until: 60s}
  - {at: 55s, do: claim, bolt: b3, patterns: ["db*.example.org"]}
expect:
  - {at: 49s, expect: {on: b1, owner_of: mail1, is: b2}}
  - {finally: {on: b1, owner_of: mail1, is: nobody}}
  - {finally: {on: b1, owner_of: db1.example.org, is: b2}}
