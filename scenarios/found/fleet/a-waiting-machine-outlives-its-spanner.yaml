name: a waiting machine outlives its spanner
about: >
  The machine has enrolled at a bolt that was cut off and then removed. Before anybody admits it, the last member loses its
  disk and founds anew. The machine then knows no member of its spanner, and has to enroll again.
seed: 201
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 21s, fault: partition, groups: [[b1], [b2]], until: 77s}
  - {at: 31s, do: enroll, on: b2, hostname: web.b2.example.com}
  - {at: 75s, do: remove, on: b1, bolt: b2}
  - {at: 85s, fault: lose-disk, bolt: b1, until: 2m}
  - {at: 171s, do: repair, activate: false}
  - {at: 186s, do: repair, activate: false}
  - {at: 201s, do: repair, activate: false}
expect:
  - {finally: {members: [b1]}}
