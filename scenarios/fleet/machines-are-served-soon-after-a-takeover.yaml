name: machines are served soon after a takeover
about: >-
  With the default intervals, b3 loses power and is declared dead as soon as it is stale. Its 300 machines have asked
  other bolts before their next regular check-in, and are served within two minutes.
rules: [EV-4, EV-13]
bolts: {count: 3, tier1: 30s, checkin: 5m}
settle: 10m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 300, hostname: "web{n}.b3.example.com"}
  - {at: 20m, fault: power-cut, bolt: b3}
  - {at: 21m35s, id: operator, do: takeover, on: b1, bolt: b3}
expect:
  - {at: 23m35s, expect: {agents_waiting: 0}}
