name: a bolt is drained while its machines have yet to follow it into a spanner
about: They were given a placement in the new spanner, and have not taken it. They depend on the bolt, and the drain hands them on.
catches: drain-forgets-followers
seed: 1
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 30s, fault: lost-answer, envoys: "*", says: placed, until: 120s}
  - {at: 35s, do: grow, bolt: b1}
  - {at: 36s, do: found, on: b1}
  - {at: 37s, do: admit, bolts: b2, by: b1}
  - {at: 70s, do: drain, on: b1, bolt: b1}
  - {at: 90s, do: drain-status, on: b1, bolt: b1}
