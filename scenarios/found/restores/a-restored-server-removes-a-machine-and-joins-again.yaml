name: a restored server removes a machine and joins again
about: The assignment from its first membership does not bring the machine back.
settle: 90s
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b2: {standalone: true}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: backup, bolt: b2, as: old}
  - {at: 30s, do: grow, bolt: b2}
  - {at: 35s, do: invite, on: b1, as: first}
  - {at: 36s, do: join, bolt: b2, with: first}
  - {at: 90s, fault: agent-crash, envoys: web1.b2.example.com, until: 170s}
  - {at: 100s, do: restore, bolt: b2, backup: old, data_lost: true}
  - {at: 120s, do: take-out, on: b2, envoy: web1.b2.example.com}
  - {at: 130s, do: grow, bolt: b2}
  - {at: 140s, do: join, bolt: b2, with: first}
expect:
  - finally: {envoy: web1.b2.example.com, refused: [ENVOY_REMOVED]}
