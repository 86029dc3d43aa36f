name: removed with its envoys
about: >-
  Three bolts that still serve envoys are removed. One runs on and tells its agents that it is out, one is dead, and one
  has lost its disk. All of them are adopted by the bolts that remain, without another order, each by one of them.
rules: [PL-10, PL-26]
bolts: {count: 5, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 60s, do: enroll, on: b3, envoys: 20, hostname: "web{n}.b3.example.com"}
  - {at: 60s, do: enroll, on: b4, envoys: 20, hostname: "web{n}.b4.example.com"}
  - {at: 60s, do: enroll, on: b5, envoys: 20, hostname: "web{n}.b5.example.com"}
  - {at: 110s, fault: power-cut, bolt: b4}
  - {at: 110s, fault: wipe, bolt: b5}
  - {at: 120s, do: remove, on: b1, bolt: b3}
  - {at: 120s, do: remove, on: b1, bolt: b4}
  - {at: 120s, do: remove, on: b1, bolt: b5}
expect:
  - {at: 119s, expect: {on: b3, serves: 20}}
  - {at: 200s, expect: {that: every envoy served}}
  - finally: {bolt: b3, is: removed}
  - finally: {members: [b1, b2]}
  - finally: {that: every envoy served}
