name: removed just after its return
about: >-
  A bolt loses its database, joins again, and dies before its machine has checked in. The other bolt has not yet
  exchanged its copy of that fleet for the empty one, so after the removal it adopts the machine unasked.
rules: [AD-29, PL-21]
bolts: {count: 2, tier1: 5s, checkin: 60s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 40s, fault: agent-crash, envoys: "web1.*", until: 90s}
  - {at: 45s, fault: wipe, bolt: b2}
  - {at: 50s, do: invite, on: b1, as: invite}
  - {at: 55s, do: join, bolt: b2, with: invite}
  - {at: 70s, fault: crash, bolt: b2}
  - {at: 75s, do: remove, on: b1, bolt: b2}
expect:
  - finally: {envoy: web1.b2.example.com, served_by: b1}
