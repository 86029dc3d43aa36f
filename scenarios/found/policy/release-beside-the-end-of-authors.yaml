name: a release is published while authors are turned off
about: The release comes later in the history, but no bolt will serve it again. The machine that got it does not count as ahead, and turns authors off.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, do: publish, on: b1, says: before the authors}
  - {at: 25s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 50s, fault: partition, groups: [[b1], [b2]], until: 90s}
  - {at: 52s, do: set-authors, on: b2, keys: [], need: 0}
  - {at: 53s, do: publish-crates, on: b1, says: first, lines: [{match: "*", crates: [web]}]}
  - {at: 54s, do: publish-crates, on: b1, says: second, lines: [{match: "*", crates: [db]}]}
  - {at: 55s, do: publish-crates, on: b1, says: third, lines: [{match: "*", crates: [base]}]}
