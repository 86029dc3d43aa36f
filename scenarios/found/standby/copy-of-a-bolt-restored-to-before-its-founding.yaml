name: copy of a bolt restored to before its founding
about: A bolt is restored to a backup from when it was standalone. Its former peer lists an old copy of its fleet, and gives that copy's age.
seed: 252
bolts: {count: 2, tier1: 5s, tier2: 300s, checkin: 60s, each: {b1: {standalone: true}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 29s540ms, fault: keep-image, bolt: b1, as: b1-at-61436}
  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 35s29ms, fault: keep-image, bolt: b1, as: b1-at-189173}
  - {at: 46s697ms, fault: keep-image, bolt: b1, as: b1-at-68044}
  - {at: 54s192ms, fault: keep-image, bolt: b1, as: b1-at-128666}
  - {at: 1m, do: admit, bolts: b2, by: b1}
  - {at: 1m676ms, do: found, on: b1}
  - {at: 1m1s425ms, do: remove, on: b1, bolt: b1}
  - {at: 1m1s436ms, fault: old-image, bolt: b1, image: b1-at-61436}
  - {at: 1m8s6ms, do: set-intervals, bolt: b1, tier1: 4s826ms, tier2: 58s11ms}
  - {at: 1m8s44ms, fault: old-image, bolt: b1, image: b1-at-68044}
  - {at: 2m8s666ms, fault: old-image, bolt: b1, image: b1-at-128666}
  - {at: 2m37s853ms, do: grow, bolt: b1}
  - {at: 2m37s853ms, do: mark, bolt: b1, as: b1-before-157853}
  - {at: 2m37s967ms, do: set-intervals, bolt: b2, tier1: 4s950ms, tier2: 1m18s657ms}
  - {at: 2m38s353ms, do: found, on: b1, dry_run: first}
  - {at: 2m39s353ms, do: admit, bolts: b2, by: b1, dry_run: first}
  - {at: 2m56s662ms, do: found, on: b1, dry_run: true}
  - {at: 3m9s173ms, fault: old-image, bolt: b1, image: b1-at-189173}
  - {at: 3m57s, do: repair, activate: false}
  - {at: 4m12s, do: repair, activate: false}
  - {at: 4m27s, do: repair, activate: false}
