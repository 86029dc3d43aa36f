name: a restored bolt gets back what came after its last heartbeat
about: A peer has refreshed its copy of a fleet since the last heartbeat. The restored bolt takes that version, and not the one of the heartbeat.
catches: restored-fleet-ends-at-the-heartbeat
bolts: {count: 2, tier1: 2m, tier2: 5m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, hostname: early.b2.example.com}
  - {at: 20s, do: backup, bolt: b2, as: old}
  - {at: 150s, do: enroll, on: b2, hostname: late.b2.example.com}
  - {at: 155s, fault: agent-crash, envoys: late.b2.example.com}
  - {at: 158s, do: push, on: b1, envoys: "*"}
  - {at: 160s, do: list-envoys, on: b1, source: local} # after an order, this refreshes the copies
  - {at: 165s, do: restore, bolt: b2, backup: old, keep_config: false, data_lost: true}
expect:
  - {at: 200s, expect: {on: b2, counts: {envoys: 2}}}
