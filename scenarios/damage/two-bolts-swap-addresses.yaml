name: two bolts swap their addresses
about: As pods do that restart together. Neither serves the other's machines, and everybody finds both again.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 9s, do: enroll, on: b3, hostname: db.b3.example.com}
  - {at: 25s, fault: swap-addresses, bolts: [b2, b3]}
  - {at: 35s, do: publish, on: b1, says: one}
expect:
  - {finally: {envoy: web1.b2.example.com, applied: one}}
  - {finally: {envoy: db.b3.example.com, applied: one}}
  - {finally: {envoy: db.b3.example.com, served_by: b3}}
  - {finally: {that: every link is up}}
