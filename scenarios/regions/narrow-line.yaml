name: a busy link is a live link
about: >-
  On this line one part of a file takes longer than the three seconds after which a silent link is closed. Its bytes
  count as life, so the link stays up and the file arrives.
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b1: {segment: shore}
    b2: {segment: ship}
network: {between: 20ms, bandwidth: 140kbit/s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 30s, do: publish, on: b1, says: large, files: {size: 400KiB}}
expect:
  - {always: {that: every link is up}, from: 20s}
  - {at: 60s, expect: {on: b2, gives: large}}
  - {at: 80s, expect: {has: file /srv/scenario/data}}
settle: 5m
