name: three regions
about: >-
  A version with a large file goes from Europe to two
  other continents, and the line to Asia breaks on the
  way. Watch the machines there wait for their own bolt.
bolts:
  count: 3
  tier1: 5s
  checkin: 10s
  each:
    b1: {segment: europe}
    b2: {segment: america}
    b3: {segment: asia}
network:
  between: 120ms
  bandwidth: 1Mbit/s
  lines:
    - {between: [europe, america], delay: 40ms, bandwidth: 20Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 2,
     hostname: "web{n}.{name}.example.com"}
  - {at: 30s, do: publish, on: b1, says: large, files: {size: 2MiB}}
  - {at: 40s, fault: partition, groups: [[b1, b2], [b3]], until: 46s}
expect:
  - {at: 45s, expect: {version: large, exactly: 4}}
  - {at: 80s, expect: {has: file /srv/scenario/data}}
  - {always: {on: b3, counts: {degraded: 0, failed: 0}}, from: 10s}
settle: 1m
