name: a license counts a bolt that is cut off
about: The other side of a split has filled the license. Its last count still holds, so no further machine enrolls here.
catches: aggregate-skips-stale-bolts
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 5}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 5, hostname: "w{n}.b2.example.com"}
  - {at: 60s, fault: partition, groups: [[b1, b3], [b2]], until: 3m}
  - {at: 100s, do: explain-license, on: b1}
  - {at: 110s, do: enroll, on: b1, envoys: 5, hostname: "w{n}.b1.example.com"}
