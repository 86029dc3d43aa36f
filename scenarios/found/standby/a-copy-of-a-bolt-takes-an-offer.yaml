name: a copy of a bolt takes an offer
about: The copy serves the version of the source and the original does not. The source cannot tell the two apart.
seed: 99100051
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 4s, each: {}}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 45s818ms, do: pin, on: b2, hostname: before46118.example.org, to: b2}
  - {at: 46s118ms, fault: keep-image, bolt: b2, as: thief-60000}
  - {at: 46s118ms, do: mark, bolt: b2, as: thief-60000}
  - {at: 1m, fault: thief, bolt: b2, image: thief-60000, as: thief-60000}
  - {at: 1m3s150ms, do: pin, on: thief-60000, hostname: web1.b1.example.com, to: b2, dry_run: first}
  - {at: 1m14s314ms, do: publish, on: b1, says: at 1m14s314ms on b1, dry_run: first}
  - {at: 1m17s314ms, do: publish, on: b3, says: at 1m14s314ms on b3}
  - {at: 1m18s147ms, do: rebalance, on: b3, rate: 1, dry_run: first}
  - {at: 3m2s1ms, fault: power-cut, bolt: thief-60000}
  - {at: 3m32s, do: remove, on: b3, bolt: b2, recovery: true, cut: thief-60000, dry_run: first}
  - {at: 3m37s, do: repair, activate: true}
  - {at: 3m52s, do: repair, activate: true}
  - {at: 4m7s, do: repair, activate: true}
