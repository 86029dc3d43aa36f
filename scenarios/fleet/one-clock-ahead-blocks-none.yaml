name: one of two clocks is years ahead
about: The other server's license must not end for it.
rules: [BO-3]
bolts: { count: 2, tier1: 5s, license_ends: 365d, each: { b2: { clock: 20000h } } }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: b2, by: b1 }
  - { at: 60s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com" }
expect:
  - { always: { on: b1, license: within } }
  - { finally: { on: b1, serves: 3 } }
