name: a machine stays ahead
about: Its server is restored to before the last version, and nobody publishes again.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: publish, on: b1, says: first}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, fault: keep-image, bolt: b1, as: backup}
  - {at: 35s, do: publish, on: b1, says: second}
  - {at: 60s, fault: old-image, bolt: b1, image: backup}
