name: a cut undoes the admission of a bolt that is being removed
about: The bolt is on no member list by the time its removal is to be written, so the order is refused.

seed: 122015860
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 51s670ms, fault: keep-image, bolt: b1, as: thief-107117}
  - {at: 51s670ms, do: mark, bolt: b1, as: thief-107117}
  - {at: 1m12s212ms, do: invite, on: b1, as: queued-72212}
  - {at: 1m13s229ms, do: join, bolt: b5, with: queued-72212}
  - {at: 1m47s117ms, fault: thief, bolt: b1, image: thief-107117, as: thief-107117}
  - {at: 2m1s575ms, do: mark, bolt: b5, as: b5-until-121575}
  - {at: 2m3s, fault: stop, bolt: b1}
  - {at: 2m3s, do: remove, on: b4, bolt: b1, recovery: true, cut: thief-107117, dry_run: first}
  - {at: 2m3s, do: remove, on: b4, bolt: b5, cut: b5-until-121575, recovery: true}
  - {at: 2m3s1ms, fault: power-cut, bolt: thief-107117}
  - {at: 2m33s, do: remove, on: b4, bolt: b1, recovery: true, cut: thief-107117}
  - {at: 2m38s, do: repair, activate: false}
  - {at: 2m53s, do: repair, activate: false}
  - {at: 3m8s, do: repair, activate: false}
