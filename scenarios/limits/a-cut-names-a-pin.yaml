name: a cut names a pin that the orphaned bolt lacks
about: A removed bolt is restored, and admits another. The new bolt is shown no pin, so it cannot tell where the cut lies.
seed: 2
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 43s829ms, fault: keep-image, bolt: b1, as: b1-at-76205}
  - {at: 1m569ms, do: admit, bolts: b5, by: b1, dry_run: first}
  - {at: 1m1s, do: pin, on: b1, hostname: web1.example.com, to: b1}
  - {at: 1m1s87ms, do: mark, bolt: b1, as: b1-before-61087}
  - {at: 1m10s45ms, do: remove-signed, on: b2, bolt: b1, cut: b1-before-61087, former: true}
  - {at: 1m16s84ms, do: admit, bolts: b3, by: b1, dry_run: first}
  - {at: 1m16s126ms, do: admit, bolts: b4, by: b2}
  - {at: 1m16s205ms, fault: old-image, bolt: b1, image: b1-at-76205}
  - {at: 1m55s, do: admit, bolts: b4, by: b2}
  - {at: 2m15s, do: remove, on: b2, bolt: b5, recovery: true}
  - {at: 2m20s, do: repair, activate: true}
  - {at: 2m35s, do: repair, activate: true}
  - {at: 2m50s, do: repair, activate: true}
expect:
  - {finally: {bolt: b3, is: member}}
