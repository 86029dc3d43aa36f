name: only the machines that were turned away get more time
about: A bolt tells some agents to wait after its start. A machine that it has not heard at all still counts as offline in time.
catches: one-refusal-gives-all-more-time
seed: 117000870
network: {latency: 10ms..60ms, between: 5ms..10ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 4s, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false, peers: {standby: b1, sync: one, journal: 2KiB}}}}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m295ms, fault: power-cut, bolt: b1, until: 1m32s828ms}
  - {at: 1m23s343ms, fault: partition, groups: [[b1], [b2]], until: 3m46s}
  - {at: 4m11s, do: return, on: b1, bolt: b1}
  - {at: 4m21s, do: repair, activate: false}
  - {at: 4m36s, do: repair, activate: false}
  - {at: 4m51s, do: repair, activate: false}
expect:
  - {at: 2m, expect: {on: b1, counts: {offline: 1}}}
