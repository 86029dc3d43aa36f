name: a removal counts again when the bolt that undid it is removed
about: A restored bolt expects the machine while it knows only the undoing, and stops once it learns of the removed bolt.

catches: removed-machine-is-still-expected
seed: 122013784
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, multicast: false, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 26s181ms, fault: keep-image, bolt: b2, as: b2-at-129496}
  - {at: 31s, do: enroll, on: b2, envoys: 7, hostname: "web{n}.b2.example.com"}
  - {at: 59s700ms, do: pin, on: b4, hostname: before60000.example.org, to: b4, dry_run: first}
  - {at: 1m, do: mark, bolt: b4, as: theft-60000}
  - {at: 1m100ms, do: take-out, on: b4, envoy: web4.b2.example.com, dry_run: first}
  - {at: 1m1s, do: remove, on: b2, bolt: b4, recovery: true}
  - {at: 1m2s500ms, do: undo-removals, on: b1, bolt: b4, cut: theft-60000, dry_run: first}
  - {at: 1m4s, do: remove, on: b2, bolt: b1, recovery: true}
  - {at: 1m26s547ms, do: admit, bolts: b6, by: b3}
  - {at: 2m9s496ms, fault: old-image, bolt: b2, image: b2-at-129496}
  - {at: 3m33s, do: remove, on: b2, bolt: b4, recovery: true}
  - {at: 3m33s, do: remove, on: b2, bolt: b1, recovery: true, dry_run: first}
  - {at: 3m38s, do: repair, activate: false}
  - {at: 3m53s, do: repair, activate: false}
  - {at: 4m8s, do: repair, activate: false}
exercise: [list]
