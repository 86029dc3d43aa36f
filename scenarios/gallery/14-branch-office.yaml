name: a branch office
about: >-
  Ten machines without a bolt of their own share a line
  of 500 kbit/s, and each needs a file. Watch them stay
  online while the line is full for a minute.
bolts: {count: 1, checkin: 10s}
network:
  lines:
    - {site: branch, delay: 15ms, bandwidth: 500kbit/s, queue: 300ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 10, site: branch,
     hostname: "pc{n}.b1.example.com"}
  - {at: 30s, do: publish, on: b1, says: large, files: {size: 400KiB}}
  - {at: 31s, do: push, on: b1}
expect:
  - {at: 80s, expect: {lacks: file /srv/scenario/data, at_least: 1}}
  - {at: 110s, expect: {has: file /srv/scenario/data}}
  - {always: {on: b1, counts: {offline: 0, degraded: 0}}, from: 5s}
settle: 100s
