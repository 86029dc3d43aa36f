name: a restore reopens tokens and brings a removed machine back
about: >-
  After a backup, one token is revoked, another is spent, and a machine is taken out. The restored bolt has to get
  all three back from its peer.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, hostname: out.b2.example.com}
  - {at: 20s, do: make-token, on: b2, as: leaked, hostnames: "*"}
  - {at: 20s, do: make-token, on: b2, as: single, hostnames: "*"}
  - {at: 30s, do: backup, bolt: b2, as: nightly}
  - {at: 31s, do: revoke-token, on: b2, enrollment_token: leaked}
  - {at: 32s, do: enroll-with, enrollment_token: single, hostname: first.b2.example.com}
  - {at: 33s, do: take-out, on: b2, envoy: out.b2.example.com}
  - {at: 70s, do: restore, bolt: b2, backup: nightly, data_lost: true}
  - {at: 71s, do: enroll-with, enrollment_token: single, hostname: second.b2.example.com}
  - {at: 72s, do: enroll-with, enrollment_token: leaked, hostname: stranger.b2.example.com}
  - {at: 110s, do: enroll-with, enrollment_token: leaked, hostname: stranger.b1.example.com, via: b1}
expect:
  - {finally: {on: b2, serves: 1}}
  - {never: {on: b1, serves: 1}}
