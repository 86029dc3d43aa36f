name: the license holds
about: One bolt fills an aggregate license and is cut off. The others go on counting its machines, and let no further one in.
catches: aggregate-skips-stale-bolts
bolts: {count: 3, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 5}
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 5, hostname: "w{n}.b2.example.com"}
  - {at: 60s, fault: partition, groups: [[b1, b3], [b2]], until: 3m}
  - {at: 110s, do: enroll, on: b1, envoys: 5, hostname: "w{n}.b1.example.com"}
expect:
  - {finally: {on: b1, counted: 5}}
settle: 2m
