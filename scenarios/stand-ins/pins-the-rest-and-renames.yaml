name: pins, the rest and renames
about: A stand-in also gives the names that are pinned to a drained bolt, those of the rest, and new names of enrolled machines.
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b3: {take_rest: true}}}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 15s, do: make-token, on: b1, as: many, hostnames: "*.example.com", uses: 50}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 25s, do: pin, on: b1, hostname: pinned.example.com, to: b3}
  - {at: 60s, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 80s, fault: stop, bolt: b3, until: 4m}
  - {at: 100s, do: enroll-with, enrollment_token: many, hostname: pinned.example.com, via: b1}
  - {at: 100s, do: enroll-with, enrollment_token: many, hostname: other.example.com, via: b1}
  - {at: 100s, do: rename, on: b1, envoys: web1.b1.example.com, to: "moved{n}.b3.example.com"}
  - {at: 110s, do: explain-route, on: b1, hostname: pinned.example.com}
  - {at: 5m, do: drain-order, on: b1, bolt: b3, order: activate}
  - {at: 5m10s, do: rebalance, on: b1}
expect:
  - {at: 3m, expect: {envoy: pinned.example.com, served_by: b2}}
  - {at: 3m, expect: {envoy: other.example.com, served_by: b2}}
  - {at: 3m, expect: {envoy: moved1.b3.example.com, served_by: b2}}
  - finally: {on: b3, serves: 3}
