name: all clocks are two years ahead for a minute
about: >-
  A bad time source for a minute, and one bolt is restarted in it. No license has ended by it, neither there nor at the
  bolt that joins later. Whose license did end gains nothing by turning its clock back.
rules: [BO-14, BO-3]
bolts: {count: 3, also: [b4], tier1: 5s, checkin: 10s, license_ends: 365d, each: {b3: {license_ends: 300s}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: clock-jump, bolt: b1, by: 730d}
  - {at: 60s, fault: clock-jump, bolt: b2, by: 730d}
  - {at: 60s, fault: clock-jump, bolt: b3, by: 730d}
  - {at: 70s, fault: restart, bolt: b2}
  - {at: 120s, fault: clock-jump, bolt: b1, by: -730d}
  - {at: 120s, fault: clock-jump, bolt: b2, by: -730d}
  - {at: 120s, fault: clock-jump, bolt: b3, by: -730d}
  - {at: 200s, do: admit, bolts: [b4], by: b1}
  - {at: 280s, do: enroll, on: b1, envoys: 2, hostname: "a{n}.b2.example.com"}
  - {at: 280s, do: enroll, on: b1, envoys: 2, hostname: "a{n}.b4.example.com"}
  - {at: 400s, fault: clock-jump, bolt: b3, by: -1h}
  - {at: 410s, fault: restart, bolt: b3}
expect:
  - {at: 115s, expect: {on: b1, license: blocked}}
  - {at: 270s, expect: {on: b3, license: warning}}
  - {at: 270s, expect: {on: b4, license: within}}
  - finally: {on: b1, license: within}
  - finally: {on: b2, license: within}
  - finally: {on: b3, license: blocked}
  - finally: {envoy: a1.b2.example.com, served_by: b2}
  - finally: {envoy: a1.b4.example.com, served_by: b4}
settle: 5m
