name: a download goes on after giving way
about: >-
  A file needs six and a half minutes on a narrow line, and a new version that keeps it is published every two. Each run
  gives way, and the next goes on where it was, so the file is no later than it would have been.
catches: download-begins-again-after-giving-way
bolts: {count: 1, checkin: 20s}
network:
  lines:
    - {site: branch, delay: 10ms, bandwidth: 64kbit/s, queue: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "pc{n}.b1.example.com", site: branch}
  - {at: 30s, do: publish, on: b1, says: one, files: {size: 3MiB}}
  - {at: 150s, do: publish, on: b1, says: two, files: {size: 3MiB}}
  - {at: 270s, do: publish, on: b1, says: three, files: {size: 3MiB}}
expect:
  - {never: {version: one, at_least: 1}}
  - {always: {on: b1, counts: {degraded: 0, failed: 0}}, from: 20s}
  - {at: 540s, expect: {version: three}}
settle: 12m
