name: machines die while their bolt is down
about: One is in the backup, and its peer remembers the other. The restored bolt hears neither, and shows both as offline.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 20s, do: backup, bolt: b2, as: night}
  - {at: 25s, do: enroll, on: b2, hostname: db1.b2.example.com}
  - {at: 60s, fault: agent-crash, envoys: "*"}
  - {at: 60s, do: restore, bolt: b2, backup: night}
exercise: [repair, list]
