name: a download gives way to a newer version
about: >-
  A machine behind a narrow line needs six minutes for a file, and a version without that file is published after one.
  The bolt then refuses the file, long before the next regular check-in. The machine asks at once, reports no failure
  and applies the new version.
catches: download-holds-up-a-newer-version
bolts: {count: 1, checkin: 5m}
network:
  lines:
    - {site: branch, delay: 10ms, bandwidth: 64kbit/s, queue: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: publish, on: b1, says: small}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "pc{n}.b1.example.com", site: branch}
  - {at: 30s, do: publish, on: b1, says: large, files: {size: 3MiB}}
  - {at: 31s, do: push, on: b1}
  - {at: 90s, do: publish, on: b1, says: urgent, files: {size: 10KiB}}
expect:
  - {always: {on: b1, counts: {degraded: 0, failed: 0}}, from: 20s}
  - {at: 89s, expect: {version: small}}
  - {at: 120s, expect: {version: urgent}}
settle: 12m
