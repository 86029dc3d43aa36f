name: a removed bolt is restored, and admits another
about: The new bolt lacks the admission at which the removal cuts. It is shown that row, and so learns that its own does not count. Then it is admitted again.
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 40s, fault: keep-image, bolt: b1, as: early}
  - {at: 1m, do: admit, bolts: b5, by: b1}
  - {at: 1m2s, do: mark, bolt: b1, as: cut}
  - {at: 1m10s, do: remove-signed, on: b2, bolt: b1, cut: cut, former: true}
  - {at: 1m15s, fault: partition, groups: [[b1, b3], [b2, b4, b5]], until: 1m45s}
  - {at: 1m16s, fault: old-image, bolt: b1, image: early}
  - {at: 1m40s, do: admit, bolts: b3, by: b1}
  - {at: 1m55s, do: admit, bolts: b4, by: b2}
  - {at: 2m15s, do: remove, on: b2, bolt: b5, recovery: true}
  - {at: 2m20s, do: repair, activate: true}
  - {at: 2m35s, do: repair, activate: true}
  - {at: 2m50s, do: repair, activate: true}
expect:
  - {at: 2m15s, expect: {bolt: b3, is: orphaned}}
  - {finally: {members: [b2, b3, b4]}}
