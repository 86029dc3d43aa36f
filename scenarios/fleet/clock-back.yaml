name: a clock is two years behind for a minute
about: A machine without a battery starts in the past; the time service sets it right.
rules: [BO-3]
bolts: { count: 2, tier1: 5s, license_ends: 365d }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: b2, by: b1 }
  - { at: 60s, fault: clock-jump, bolt: b2, by: -730d }
  - { at: 61s, fault: restart, bolt: b2 }
  - { at: 90s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b2.example.com" }
  - { at: 120s, fault: clock-jump, bolt: b2, by: 730d }
expect:
  - { finally: { envoy: web1.b2.example.com, served_by: b2 } }
  - { always: { on: b2, license: within } }
