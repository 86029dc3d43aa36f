name: an unconfirmed removal of an ephemeral machine stays on record
about: >
  A bolt stores the removal of an ephemeral machine, and loses power while it waits for its standby. The operator gets no
  answer, and the machine ends. The record of the removal is kept like that of a confirmed one, and is no leak.
seed: 271
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, forget_after: 30s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 1}
  - {at: 14s, do: enroll-with, enrollment_token: group, hostname: "{id}"}
  - {at: 1m15s876ms, fault: crash, bolt: b2, until: 1m19s703ms}
  - {at: 1m18s842ms, do: take-out, on: b1, envoy: "web-{id}.group.b1.example.com"}
  - {at: 1m19s603ms, fault: power-cut, bolt: b1, until: 1m30s926ms}
  - {at: 1m20s, fault: agent-leave, envoys: "web-*"}
expect:
  - {at: 19s, expect: {noted: joined}}
