name: a removal counts a machine that was drained to a stolen bolt
about: The removal and its dry run both count the machine by the notice of its move.
seed: 770421
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 56s871ms, do: pin, on: b4, hostname: before57171.example.org, to: b4, dry_run: first}
  - {at: 57s171ms, fault: keep-image, bolt: b4, as: thief-152798}
  - {at: 57s171ms, do: mark, bolt: b4, as: thief-152798}
  - {at: 2m6s364ms, do: drain, on: b4, bolt: b3, dry_run: first}
  - {at: 2m32s798ms, fault: thief, bolt: b4, image: thief-152798, as: thief-152798}
  - {at: 2m35s6ms, do: pin, on: thief-152798, hostname: web1.b1.example.com, to: b4}
  - {at: 3m629ms, do: remove, on: b1, bolt: b4, recovery: true, cut: thief-152798, dry_run: first}
  - {at: 3m53s1ms, fault: power-cut, bolt: thief-152798}
  - {at: 4m23s, do: leave, bolt: b3, dry_run: first}
  - {at: 4m23s, do: remove, on: b1, bolt: b4, recovery: true, cut: thief-152798, dry_run: first}
  - {at: 5m28s, do: repair, activate: true}
  - {at: 5m43s, do: repair, activate: true}
  - {at: 5m58s, do: repair, activate: true}
