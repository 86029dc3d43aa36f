name: a clock is two years ahead for ten seconds
about: A bad time source for a moment. The clock is right again long before anyone enrols.
rules: [BO-14]
bolts: { count: 2, tier1: 5s, license_ends: 365d }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: b2, by: b1 }
  - { at: 60s, fault: clock-jump, bolt: b2, by: 730d }
  - { at: 70s, fault: clock-jump, bolt: b2, by: -730d }
  - { at: 120s, id: token, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b2.example.com" }
expect:
  - { finally: { envoy: web1.b2.example.com, served_by: b2 } }
  - { finally: { on: b2, license: within } }
