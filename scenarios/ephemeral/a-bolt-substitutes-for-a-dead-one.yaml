name: a bolt substitutes for a dead one
about: New machines enroll before and after the takeover. Those that died with their bolt are forgotten too.
bolts: {count: 2, license_mode: aggregate, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}

  - {at: 40s, fault: crash, bolt: b1}
  - {at: 40s, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 45s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 80s, do: takeover, on: b2, bolt: b1}
  - {at: 90s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
expect:
  - {at: 75s, expect: {on: b2, serves: 1}}
  - {finally: {on: b2, serves: 2}}
  - {finally: {on: b2, counted: 2}}
