name: faults on either side of a synchronous pair
about: >-
  Power cuts, isolation and old images strike primary and standby in turn, around writes. Nothing that was
  acknowledged is lost, and no operator is needed.
rules: [SB-4, SB-5, SB-7]
settle: 90s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {peers: {standby: b2, sync: one}}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: keep-image, bolt: b1, as: primary}
  - {at: 20s, fault: keep-image, bolt: b2, as: standby}
  - {at: 30s, do: publish, on: b1, says: first}
  - {at: 30002ms, fault: power-cut, bolt: b1, until: 35s}
  - {at: 50s, do: publish, on: b1, says: second}
  - {at: 50003ms, fault: power-cut, bolt: b2, until: 55s}
  - {at: 70s, fault: isolate, bolts: b1, until: 80s}
  - {at: 71s, do: take-out, on: b1, envoy: web1.b1.example.com}
  - {at: 110s, fault: copy-old-image, bolt: b2, image: standby}
  - {at: 130s, fault: old-image, bolt: b2, image: standby}
  - {at: 150s, do: publish, on: b1, says: last}
  - {at: 151s, fault: old-image, bolt: b1, image: primary}
expect:
  - {sometimes: {on: b2, copy_of: b1, is: behind}}
  - {finally: {on: b1, gives: last}}
  - {finally: {on: b2, copy_of: b1, is: current}}
