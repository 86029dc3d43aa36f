name: rollback is pushed
about: >-
  Machines check in once an hour. A rollback reaches those of all bolts within seconds, those of a bolt that was cut off
  once it hears of it, and none when it is made without a push.
bolts: {count: 3, tier1: 5s, checkin: 1h}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 40s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 40s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 70s, do: publish, on: b1, says: bad}
  - {at: 80s, do: push, on: b1, envoys: "*"}
  - {at: 95s, fault: partition, groups: [[b1, b2], [b3]], until: 130s}
  - {at: 100s, do: rollback, on: b1, version: 1}
  - {at: 200s, do: rollback, on: b2, version: 2, push: false}
expect:
  - {at: 99s, expect: {envoy: web1.b2.example.com, runs: 2}}
  - {at: 105s, expect: {envoy: web1.b2.example.com, runs: 3}}
  - {at: 105s, expect: {envoy: web2.b2.example.com, runs: 3}}
  - {at: 129s, expect: {envoy: web1.b3.example.com, runs: 2}}
  - {at: 190s, expect: {envoy: web1.b3.example.com, runs: 3}}
  - {at: 230s, expect: {on: b3, gives: bad}}
  - {at: 230s, expect: {envoy: web1.b2.example.com, runs: 3}}
  - {at: 230s, expect: {envoy: web1.b3.example.com, runs: 3}}
  - finally: {that: one policy everywhere}
settle: 5m
