name: a bolt restarts in a fetch
about: >-
  The bolt of a region restarts while it fetches a file, and its line is up only a few seconds later. It serves the
  version before until the file is there, so none of its machines fails a run.
bolts:
  count: 2
  tier1: 5s
  checkin: 5s
  each:
    b1: {segment: europe}
    b2: {segment: asia}
network: {between: 100ms, bandwidth: 2Mbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 4, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: small}
  - {at: 60s, do: publish, on: b1, says: large, files: {size: 3MiB}}
  - {at: 65s, fault: crash, bolt: b2, until: 66s}
  - {at: 65s, fault: partition, groups: [[b1], [b2]], until: 85s}
expect:
  - {always: {on: b2, counts: {degraded: 0, failed: 0}}, from: 67s}
  - {at: 130s, expect: {has: file /srv/scenario/data}}
settle: 3m
