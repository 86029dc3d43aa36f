name: a dry reset of authors knows a full disk
about: The bolt knows that its disk takes no writes, so the dry run is refused as the order is.
seed: 50555
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 2m37s307ms, fault: disk-full, bolt: b1, until: 3m23s}
  - {at: 2m53s766ms, do: set-authors, on: b1, keys: [anna-2, bob, carol, dan, erin], need: 2, anew: true, dry_run: first}
  - {at: 3m58s, do: repair, activate: false}
  - {at: 4m13s, do: repair, activate: false}
  - {at: 4m28s, do: repair, activate: false}
