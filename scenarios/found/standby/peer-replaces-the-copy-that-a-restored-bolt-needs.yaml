name: a peer replaces the copy that a restored bolt needs
about: The only peer of a restored bolt asks for its fleet while that bolt fetches its earlier one back. The peer keeps its copy, so the hostname of a machine that is off goes to no second key.
rules: [PL-21]
seed: 7
bolts: {count: 2, tier1: 2s, checkin: 10s}
network: {latency: 100ms..150ms}
settle: 20s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 15s, fault: keep-image, bolt: b2, as: early}
  - {at: 16s, do: enroll, on: b2, hostname: app1.b2.example.com}
  - {at: 25s, fault: agent-crash, envoys: app1.b2.example.com}
  - {at: 30s, fault: old-image, bolt: b2, image: early}
  - {at: 33s, do: enroll, on: b2, hostname: app1.b2.example.com}
expect:
  - {at: 50s, expect: {envoy: app1.b2.example.com, refused: [IDENTITY_CONFLICT]}}
