name: an outage before the first part
about: >-
  The line to a region breaks before its bolt has the first part of a file. The eight machines there wait for their
  bolt, and none of them fetches the file across the line or fails its run.
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {segment: europe}
    b2: {segment: asia}
network: {between: 100ms, bandwidth: 200kbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 8, hostname: "web{n}.b2.example.com"}
  - {at: 160s, do: publish, on: b1, says: large, files: {size: 250KiB}}
  - {at: 161s, fault: partition, groups: [[b1], [b2]], until: 169s}
expect:
  - {always: {on: b2, counts: {degraded: 0, failed: 0}}, from: 10s}
  - {at: 300s, expect: {has: file /srv/scenario/data}}
settle: 3m
