name: runs move with their machine
about: >-
  A machine fails over two versions, and its bolt is drained and leaves. Its runs and the start of its failure are
  still known, and the trend has counted each run once.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 5s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 30s, fault: resource-fails, envoys: "web1.*", resource: file /etc/scenario}
  - {at: 31s, do: publish, on: b1, says: two}
  - {at: 60s, do: publish, on: b1, says: three}
  - {at: 90s, do: drain, on: b1, bolt: b2}
  - {at: 150s, do: read-failures, on: b3}
settle: 2m
