name: a renewed freeze is in force
about: The oracles require the freeze that takes the place of one from the future, for its whole lifetime and no longer.
catches: a-freeze-from-the-future-is-only-ended
rules: [BO-17]
bolts: {count: 1, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 20s, fault: clock-jump, bolt: b1, by: 30d}
  - {at: 40s, do: freeze, on: b1, pattern: "*", for: 2m}
  - {at: 60s, fault: clock-jump, bolt: b1, by: -30d}
  - {at: 80s, do: trust-clock, bolt: b1}
  - {at: 90s, do: publish, on: b1, says: new}
settle: 180s
