name: a standalone server brings its removals along
about: >-
  A standalone server removes a machine and joins a spanner. It then loses its database and joins once
  more. The spanner gives it the removal back.
rules: [PL-19, PL-104, GR-3]
bolts: {count: 2, tier1: 2s, tier2: 20s, checkin: 5s, each: {b2: {standalone: true}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, fault: agent-crash, envoys: web1.b2.example.com, until: 100s}
  - {at: 20s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 30s, do: grow, bolt: b2}
  - {at: 35s, do: invite, on: b1, as: first}
  - {at: 36s, do: join, bolt: b2, with: first}
  - {at: 70s, fault: wipe, bolt: b2}
  - {at: 75s, do: join, bolt: b2, with: first}
settle: 90s
expect:
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}
  - finally: {envoy: web2.b2.example.com, served_by: b2}
