name: agents put back after their adoption
about: >-
  A bolt is gone for good and the others have adopted its envoys. Then backups of their machines are restored, from when that bolt still
  served them, so they are adopted once more, and perhaps elsewhere. Each is counted once in the end.
rules: [PL-18]
seed: 23
bolts: {count: 5, tier1: 5s, tier2: 2m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 20, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 70s, fault: power-cut, bolt: b1}
  - {at: 120s, do: takeover, on: b2, bolt: b1}
  - {at: 240s, fault: agent-old-image, envoys: "*", copy: before}
expect:
  - {finally: {that: every envoy served}}
settle: 8m
