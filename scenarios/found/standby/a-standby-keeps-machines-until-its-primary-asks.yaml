name: a standby keeps machines until its primary asks
about: >
  A group is replaced during a failover. The standby keeps the records of those that signed off until the primary is back
  and has their receipts. Otherwise the primary would count them for an hour, and keep new machines out of the group.
catches: a-standby-forgets-before-its-primary-asks
seed: 5
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b2: {standalone: true}, b1: {standalone: true, peers: {standby: b2, sync: none}}}}
settle: 6m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 12s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 4}
  - {at: 14s, do: enroll-with, enrollment_token: web, envoys: 4, hostname: "{id}"}
  - {at: 1m, fault: crash, bolt: b1, until: 8m}
  - {at: 90s, do: promote, on: b2}
  - {at: 2m, fault: machines-scale, until: 7m, enrollment_token: web, rate: 1/m, killed: 0%}
  - {at: 9m, do: return, on: b1, bolt: b1}
  - {at: 9m5s, do: rebalance, on: b2}
  - {at: 11m, fault: machines-scale, until: 13m, enrollment_token: web, rate: 1/m, killed: 0%}
expect:
  - {at: 10m, expect: {on: b1, serves: 4}}
