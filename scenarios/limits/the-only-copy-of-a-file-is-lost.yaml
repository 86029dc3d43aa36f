name: the only copy of a file is lost
about: The bolt serves the version, and a new machine lacks the file.
settle: 2m
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 15s, do: publish-crates, on: b1, says: one, lines: [{match: "*", crates: [assets]}]}
  - {at: 30s, do: lose-files, bolt: b1}
  - {at: 35s, do: enroll, on: b1, hostname: late.b1.example.com}
