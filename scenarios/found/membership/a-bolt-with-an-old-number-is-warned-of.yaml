name: a bolt with an old number is warned of
about: The version in its profile ends no link and bars no claim. The others take it for too old only while it is silent.
bolts: {count: 2, tier1: 5s}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, do: install-servers, bolts: b2, version: 0.2.0}
  - {at: 40s, do: claim, bolt: b1, patterns: [], take_rest: true}
  - {at: 60s, fault: stop, bolt: b2, until: 2m}
  - {at: 130s, do: install-servers, bolts: b2, version: 0.7.0}
expect:
  - {at: 55s, expect: {on: b1, check: release of b2, is: ok}}
  - {at: 55s, expect: {on: b2, owner_of: mail1, is: b1}}
  - {at: 115s, expect: {on: b1, check: release of b2, is: failed}}
  - {finally: {on: b1, check: release of b2, is: ok}}
