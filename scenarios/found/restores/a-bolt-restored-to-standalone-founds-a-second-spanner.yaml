name: a bolt restored to standalone founds a second spanner
about: It counts the machines that it had handed to a bolt of its first spanner.
seed: 106001221
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com"}
  - {at: 32s908ms, fault: keep-image, bolt: b1, as: b1-at-101266}
  - {at: 1m20s394ms, do: grow, bolt: b1}
  - {at: 1m20s894ms, do: found, on: b1}
  - {at: 1m21s894ms, do: admit, bolts: b2, by: b1}
  - {at: 1m22s595ms, do: drain, on: b2, bolt: b1, rate: 1}
  - {at: 1m41s266ms, fault: old-image, bolt: b1, image: b1-at-101266}
  - {at: 1m54s322ms, do: found, on: b1}
  - {at: 2m31s, do: repair, activate: false}
  - {at: 2m46s, do: repair, activate: false}
  - {at: 3m1s, do: repair, activate: false}
