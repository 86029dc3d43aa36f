name: a machine signs off just after it was got back
about: The restored bolt forgets it again, and has lost nothing.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: app, hostnames: "app-{id}.cloud.b2.example.com", uses: 5}
  - {at: 20s, do: backup, bolt: b2, as: early}
  - {at: 30s, do: enroll-with, enrollment_token: app, envoys: 1, hostname: "{id}"}
  - {at: 1m10s, do: restore, bolt: b2, backup: early, keep_config: true, data_lost: true}
  - {at: 1m11s, fault: agent-leave, envoys: "app-*"}
expect:
  - {at: 75s, expect: {envoys: "app-*", forgotten: true, at_least: 1}}
