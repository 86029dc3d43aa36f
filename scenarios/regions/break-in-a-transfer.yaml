name: a file resumes after a break
about: >-
  A file of 8 MiB needs 34 seconds on this line, which breaks after two thirds of that. The far bolt then asks only for
  the rest, so the file crosses the line about once.
bolts:
  count: 2
  tier1: 5s
  checkin: 5s
  each:
    b1: {segment: europe}
    b2: {segment: america}
network: {between: 10ms, bandwidth: 2Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 1, hostname: web.b2.example.com}
  - {at: 20s, do: publish, on: b1, says: large, files: {size: 8MiB}}
  - {at: 44s, fault: partition, groups: [[b1], [b2]], until: 49s}
expect:
  - {at: 78s, expect: {has: file /srv/scenario/data}}
settle: 2m
