name: one reload changes patterns and sync
about: The settings of a reload apply once its patterns are stored, so that write does not wait for the standby yet.

bolts: {count: 2, tier1: 5s, each: {b1: {standalone: false, peers: {standby: b2, sync: none}}, b2: {standalone: false}}}
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: claim, bolt: b1, patterns: ["*.b2.example.com"]}
  - {at: 40s, do: set-sync, bolt: b1, sync: one, id: refused}
  - {at: 50s, do: claim, bolt: b1, patterns: ["*.east.example.com"], id: both}
expect:
  - {finally: {answer: refused, is: [PATTERN_OVERLAP]}}
  - {finally: {answer: both, is: [reconfigured]}}
