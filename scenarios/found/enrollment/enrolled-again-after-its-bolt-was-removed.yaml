name: enrolled again after its bolt was removed
about: A machine of a removed bolt enrolls again before any bolt has adopted it. Its placement must not fall.
catches: former-bolts-not-listed
bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 120s}
settle: 5m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 41s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 70s, fault: power-cut, bolt: b2}
  - {at: 71s, do: remove, on: b1, bolt: b2}
  - {at: 71s500ms, do: pin, on: b1, hostname: web1.b2.example.com, to: b1}
  - {at: 72s, do: make-token, on: b1, as: again, hostnames: "*.b2.example.com", uses: 1, ttl: 1h}
  - {at: 73s, do: enroll-again, enrollment_token: again, envoys: "*", via: b1}
