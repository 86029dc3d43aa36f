name: heartbeat arrives after the loss has ended
about: A retransmission delays a heartbeat, so its author's clock looks late for a moment after the fault.
seed: 545
bolts: {count: 2, tier1: 3s, tier2: 1m, checkin: 10s, each: {b1: {segment: far, clock: -200ms, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: none, journal: 64MiB}}}}
settle: 2m34s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 3m31s890ms, do: replace-recovery, on: b1, lost: true, dry_run: first}
  - {at: 3m32s52ms, fault: loss, share: 33%, until: 3m35s}
  - {at: 3m35s, do: show-recovery, on: b2}
  - {at: 4m10s, do: repair, activate: true}
  - {at: 4m25s, do: repair, activate: true}
  - {at: 4m40s, do: repair, activate: true}
