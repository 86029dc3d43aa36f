name: a restored server founds a spanner
about: A snapshot leaves no notice. The machines hold a later version, and go back to that of the snapshot, as the manual warns.
seed: 2016
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 55s550ms, fault: keep-image, bolt: b1, as: b1-at-98310}
  - {at: 1m6s565ms, do: publish, on: b1, says: at 1m6s565ms}
  - {at: 1m38s310ms, fault: old-image, bolt: b1, image: b1-at-98310}
  - {at: 1m53s280ms, do: grow, bolt: b1}
  - {at: 2m58s, do: repair, activate: true}
  - {at: 3m13s, do: repair, activate: true}
  - {at: 3m28s, do: repair, activate: true}
