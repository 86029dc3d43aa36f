name: a clone begins a drain and is shut down
about: The clone has handed over two machines, which the original serves. No bolt goes on counting them as moving.
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 1m8s, fault: partition, groups: [[b3], [b5]], until: 2m30s}
  - {at: 1m14s, fault: clone, bolt: b5, as: twin}
  - {at: 1m14s, fault: partition, groups: [[twin], [b1, b2, b4, b5]], until: 2m5s}
  - {at: 2m2s, do: drain, on: twin, bolt: b5, to: b3}
  - {at: 2m4s, fault: power-cut, bolt: twin}
  - {at: 2m6s, fault: restart, bolt: b2}
  - {at: 2m39s, do: repair, activate: false}
expect:
  - {at: 4m, expect: {on: b1, check: fleet, is: ok}}
  - {at: 4m, expect: {on: b4, check: fleet, is: ok}}
