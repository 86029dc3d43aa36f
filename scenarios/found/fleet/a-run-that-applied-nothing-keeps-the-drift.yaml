name: a run that applied nothing keeps the drift
about: A restored bolt has a run that changed files, and the next run that it hears of has applied nothing.
seed: 106000445
catches: sb-3-number-alone
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: publish, on: b2, says: before the authors}
  - {at: 1m26s585ms, do: edit, envoys: web2.b1.example.com}
  - {at: 1m32s292ms, fault: keep-image, bolt: b1, as: b1-at-192500}
  - {at: 3m11s930ms, do: set-authors, on: b1, keys: [anna, anna-2, dan, erin], need: 1, anew: true}
  - {at: 3m12s184ms, fault: power-cut, bolt: b2, until: 4m184ms}
  - {at: 3m12s500ms, fault: old-image, bolt: b1, image: b1-at-192500}
  - {at: 3m12s530ms, do: pin-authors, envoys: "*"}
  - {at: 3m51s184ms, do: read-envoys, on: b1, offset: 0, limit: 500, pages: 1}
  - {at: 5m50s, fault: restart, bolt: b1}
  - {at: 6m13s, do: reseed, on: b1}
  - {at: 6m13s, do: reseed, on: b2}
  - {at: 6m18s, do: return, on: b2, bolt: b2}
  - {at: 6m23s, do: repair, activate: false}
  - {at: 6m38s, do: repair, activate: false}
  - {at: 6m53s, do: repair, activate: false}
