name: a clone counts drift by the runs that it took itself
about: The machine diverges at its bolt, and then reports its last run to a clone that has missed the others.
seed: 944
bolts: {count: 2, tier1: 2s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 25s, fault: clone, bolt: b2, as: twin}
  - {at: 25s, fault: power-cut, bolt: twin, until: 67s}
  - {at: 26s, do: edit, envoys: "*"}
  - {at: 38s, do: edit, envoys: "*"}
  - {at: 50s, do: edit, envoys: "*"}
  - {at: 62s, do: edit, envoys: "*"}
  - {at: 66s, fault: power-cut, bolt: b2}
  - {at: 70s, do: edit, envoys: "*"}
  - {at: 79s, do: edit, envoys: "*"}
  - {at: 90s, do: read-envoys, on: twin}
