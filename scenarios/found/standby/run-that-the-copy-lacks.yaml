name: a run that the copy lacks
about: A standby cannot reach its primary, and its copy lacks a run. It must not say that no bolt keeps that run.
seed: 1
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: none}}, b2: {standalone: false}}}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, fault: partition, groups: [[b1], [b2]], until: 1m}
  - {at: 25s, do: publish, on: b1, says: one}
  - {at: 50s, do: show-run, on: b2, machine: web1.b1.example.com}
