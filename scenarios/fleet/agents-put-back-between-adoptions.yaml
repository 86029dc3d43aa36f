name: put back between two adoptions
about: >-
  A machine of a removed bolt is adopted, put back to before that, and adopted by another bolt, which is then cut off. The agent turns
  to the first again, whose placement is the higher one; the other hears of it when it is back. Each is counted once in the end.
rules: [PL-7, PL-18]
seed: 2
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b4, envoys: 12, hostname: "web{n}.b4.example.com"}
  - {at: 50s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 60s, do: remove, on: b1, bolt: b4}
  - {at: 90s, fault: isolate, bolts: b1, until: 150s}
  - {at: 92s, fault: agent-old-image, envoys: "*", copy: before}
  - {at: 160s, fault: isolate, bolts: [b2], until: 300s}
expect:
  - {finally: {that: every envoy served}}
