name: an enrollment whose sync fails is looked up
about: b3 has the record although it answered STORAGE_UNCERTAIN. The hostname then goes to b2, which must not enroll the key again.
seed: 2
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: make-token, on: b1, as: early, hostnames: "*"}
  - {at: 29900ms, fault: disk-fsync, bolt: b3, until: 30100ms}
  - {at: 30s, do: enroll-with, via: b1, hostname: web.b3.example.com, enrollment_token: early}
  - {at: 30200ms, fault: restart, bolt: b3}
  - {at: 30300ms, do: pin, on: b1, hostname: web.b3.example.com, to: b2}
