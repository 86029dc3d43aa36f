name: a crash while a restored bolt gets its versions
about: A restored bolt dies right after it has stored the row of a version that it had forgotten. It still has to refuse the folder of its backup.
bolts: {count: 2, tier1: 2s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: publish-crates, on: b1, says: old, lines: []}
  - {at: 12s, fault: keep-image, bolt: b1, as: backup}
  - {at: 14s, do: publish-crates, on: b1, says: lost, lines: []}
  - {at: 16s, fault: isolate, bolts: b1, until: 20s}
  - {at: 17s, fault: old-image, bolt: b1, image: backup}
  - {at: 19s, fault: crash-at-write, bolt: b1, moment: after-sync, row: policy, until: 35s}
  - {at: 50s, id: stale, do: publish-crates, on: b1, says: edited, lines: [], stacks: checked}
expect:
  - {finally: {answer: stale, is: [STACKS_BEHIND]}}
