name: the rest waits for every bolt
about: Beside a bolt of 0.4.0 nobody can take the rest. One that goes back later keeps the row, finds no owner for such names, and is named by the others.
rules: [VI-26]
bolts: {count: 3, tier1: 5s, each: {b3: {release: 0.4.0}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, id: early, do: claim, bolt: b1, patterns: [], take_rest: true}
  - {at: 25s, do: upgrade, bolts: b3}
  - {at: 60s, id: later, do: claim, bolt: b1, patterns: [], take_rest: true}
  - {at: 70s, do: downgrade, bolts: b2, release: 0.4.0}
  - {at: 110s, do: upgrade, bolts: b2}
expect:
  - {finally: {answer: early, is: [BOLT_TOO_OLD]}}
  - {finally: {answer: later, is: [reconfigured]}}
  - {at: 109s, expect: {on: b2, owner_of: mail1, is: nobody}}
  - {at: 109s, expect: {on: b3, check: bolt b2, is: warning}}
  - {finally: {on: b2, owner_of: mail1, is: b1}}
  - {finally: {that: all rosters equal}}
