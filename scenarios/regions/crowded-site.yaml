name: forty machines share one line
about: >-
  A pushed version brings a file of 512 KiB to a site without a bolt. Each machine gets a fortieth of the line, so one part
  takes it more than ten seconds. All of them keep waiting while bytes come, and no run fails.
bolts: {count: 1, checkin: 30s}
network:
  lines:
    - {site: branch, delay: 10ms, bandwidth: 1500kbit/s, queue: 300ms}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, envoys: 40, hostname: "pc{n}.b1.example.com", site: branch}
  - {at: 60s, do: publish, on: b1, says: large, files: {size: 512KiB}}
  - {at: 61s, do: push, on: b1}
expect:
  - {always: {on: b1, counts: {degraded: 0, failed: 0}}, from: 5s}
  # The line needs 112 seconds for these bytes.
  - {at: 190s, expect: {has: file /srv/scenario/data}}
settle: 4m
