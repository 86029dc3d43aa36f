name: returned and removed at once
about: >-
  Two operators at one bolt: one orders a bolt that was taken for dead back, the other removes it with the recovery key. The removal
  may be written without the return; whoever was told that it is back finds that listed as undone.
rules: [AD-25]
seed: 1
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: isolate, bolts: b3, until: 150s}
  - {at: 100s, do: takeover, on: b2, bolt: b3, id: dead}
  - {at: 199s, fault: multicast-cut, from: b3, to: b1, until: 203s}
  - {at: 200s, do: return, on: b1, bolt: b3, id: back}
  - {at: 200s, do: remove, on: b1, bolt: b3, recovery: true, id: out}
expect:
  - {at: 150s, expect: {answer: dead, is: [fenced]}}
  - {finally: {answer: out, is: [removed]}}
