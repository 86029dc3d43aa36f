name: a primary loses its disk with an order that nobody has heard
about: >-
  The primary is cut off when it publishes, loses its disk, and is removed while it is off. The order is lost with it.
seed: 140005240
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, fault: swizzle, bolts: [b1, b2, b3], until: 2m29s834ms}
  - {at: 2m4s855ms, do: publish-crates, on: b1, says: at 40s later, lines: [{match: db*, crates: [base, accounts]}, {match: web1.*, crates: [accounts]}, {match: "*", crates: []}], without: [file /etc/sudoers.d/ops], edition: 5, dry_run: first}
  - {at: 2m21s523ms, fault: lose-disk, bolt: b1, until: 2m31s66ms}
  - {at: 2m27s844ms, fault: swizzle, bolts: [b1, b2, b3], until: 3m21s}
  - {at: 3m21s, fault: stop, bolt: b1}
  - {at: 3m51s, do: remove, on: b2, bolt: b1, recovery: true}
  - {at: 3m56s, do: repair, activate: false}
  - {at: 4m11s, do: repair, activate: false}
  - {at: 4m26s, do: repair, activate: false}
