name: an order is answered before a later crash
about: b1 crashes a minute after an order. Had it never answered, the crash would be no excuse.
catches: recovery-order-is-not-answered
bolts: {count: 2}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 61s, do: replace-recovery, on: b1}
  - {at: 121s, fault: crash, bolt: b1, until: 125s}
