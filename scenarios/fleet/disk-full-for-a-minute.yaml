name: a disk is full for a minute
about: Once there is room again, the server catches up and takes new machines by itself.
rules: [SV-33]
bolts: { count: 2, tier1: 5s }
steps:
  - { at: 0s, do: found, on: b1 }
  - { at: 1s, do: admit, bolts: b2, by: b1 }
  - { at: 30s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com" }
  - { at: 120s, fault: disk-full, bolt: b2, until: 180s }
  - { at: 150s, do: publish, on: b1, says: second }
  - { at: 240s, do: enroll, on: b2, envoys: 1, hostname: "late.b2.example.com" }
expect:
  - { finally: { on: b2, gives: second } }
  - { finally: { envoy: late.b2.example.com, served_by: b2 } }
