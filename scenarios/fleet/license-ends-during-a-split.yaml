name: license ends during a split
about: >-
  The license of one bolt ends while it is cut off, and its clock is set back to revive it. Nobody new gets in there, before
  and after; its envoys are served all along, and the other bolts take new ones.
rules: [LI-15, BO-3]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {license_ends: 200s}}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b3, envoys: 5, hostname: "a{n}.b3.example.com"}
  - {at: 150s, fault: isolate, bolts: [b3], until: 400s}
  - {at: 250s, fault: clock-jump, bolt: b3, by: -1h}
  - {at: 260s, fault: restart, bolt: b3}
  - {at: 300s, do: enroll, on: b3, hostname: "late.b3.example.com"}
  - {at: 300s, do: enroll, on: b1, hostname: "new.b1.example.com"}
expect:
  - {at: 100s, expect: {on: b3, license: warning}}
  - {at: 240s, expect: {on: b3, license: blocked}}
  - {at: 299s, expect: {on: b3, license: blocked}}
  - {at: 1000s, expect: {envoy: late.b3.example.com, served_by: nobody}}
  - finally: {envoy: new.b1.example.com, served_by: b1}
  - finally: {envoy: a1.b3.example.com, served_by: b3}
  - finally: {on: b3, serves: 5}
settle: 10m
