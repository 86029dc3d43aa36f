name: a removal by a recovery key whose appointment is undone
about: The former recovery key removes the bolt that replaced it. What the new key has signed has no effect then, and every bolt lists it as undone.
catches: void-recovery-key-undoes-silently
bolts: {count: 4, tier1: 5s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: mark, bolt: b1, as: before}
  - {at: 21s, do: replace-recovery, on: b1, lost: true}
  - {at: 30s, do: remove, on: b2, bolt: b4, recovery: true}
  - {at: 40s, do: remove-signed, on: b2, bolt: b1, cut: before, former: true}
expect:
  - {at: 39s, expect: {members: [b1, b2, b3]}}
  - {finally: {members: [b2, b3, b4]}}
