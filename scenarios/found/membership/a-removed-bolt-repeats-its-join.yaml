name: a removed bolt repeats its join
about: It lacks a row that its removal names, so its member list still has it. The answer must not be that it has joined.
catches: removed-bolt-has-joined
bolts: {count: 2, tier1: 2s}
settle: 30s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: first}
  - {at: 2s, do: join, bolt: b2, with: first}
  - {at: 10s, fault: crash, bolt: b2, until: 40s}
  - {at: 30s, do: takeover, on: b1, bolt: b2}
  - {at: 35s, do: remove, on: b1, bolt: b2}
  - {at: 60s, id: again, do: join, bolt: b2, with: first}
expect:
  - {at: 59s, expect: {bolt: b2, is: removed}}
  - {finally: {answer: again, is: [REMOVED]}}
