name: a bolt crashes as it forgets a machine of an ended rollout
about: >-
  The record has left the disk, and the primary waits for its standby before it drops the machine's watch. So it has to
  drop the watch when it starts again.
catches: leftover-outlasts-its-record
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 30s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 12s, do: make-token, on: b1, as: app, hostnames: "app-{id}.cloud.b1.example.com", uses: 7}
  - {at: 14s, do: enroll-with, enrollment_token: app, envoys: 1, hostname: "{id}"}
  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{match: [app-*]}, rest]}, harm: {does: fails}}
  - {at: 45s, fault: agent-leave, envoys: app-*}
  - {at: 55s, do: publish, on: b1, says: old}
  - {at: 55s200ms, fault: crash, bolt: b2, until: 65s}
  - {at: 62s, fault: crash, bolt: b1, until: 66s}
