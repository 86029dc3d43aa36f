name: a token names old addresses
about: >-
  Two bolts of a token have moved, and the owner of its names is off while new machines boot. Their pauses have grown
  when it is back. They get in after one more pause, since they ask all bolts of the token between two of them.
rules: [EV-1]
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b3, as: app, hostnames: "app-{id}.cloud.b1.example.com", uses: 500}
  - {at: 14s, fault: cloud-group, until: 3m32s, enrollment_token: app, size: 2, every: 2s, boot: 5s}
  - {at: 1m, fault: take-address, bolt: b3, from: b2}
  - {at: 2m52s, fault: power-cut, bolt: b1, until: 3m32s}
  - {at: 2m52s, fault: agent-crash, envoys: "*", until: 3m32s}
expect:
  - {at: 5m, expect: {on: b1, serves: 4}}
settle: 3m
