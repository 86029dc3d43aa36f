name: a fix reaches a canary that still downloads
about: >-
  The canary needs minutes for the file of a staged version, and a staged fix replaces that file. The canary has reported
  no run of the first, which is no reason to put off its turn: its run gives way, and fails for no refused file.
catches: downloading-canary-is-put-off
bolts: {count: 1, checkin: 1m}
network:
  lines:
    - {site: branch, delay: 10ms, bandwidth: 64kbit/s, queue: 1s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: publish, on: b1, says: small}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "pc{n}.b1.example.com", site: branch}
  - {at: 100s, do: publish, on: b1, says: large, files: {size: 3MiB}, staged: true}
  - {at: 160s, do: publish, on: b1, says: fix, files: {size: 10KiB}, staged: true}
expect:
  - {always: {on: b1, counts: {degraded: 0, failed: 0}}, from: 20s}
  - {at: 190s, expect: {version: fix}}
  - {finally: {on: b1, rollout: finished}}
settle: 12m
