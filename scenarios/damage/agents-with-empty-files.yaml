name: agents whose state files are empty after a power cut
about: >-
  After hashicorp/nomad#2560 and hashicorp/consul#1221, in which an empty state file kept the agent from starting. One
  damaged copy of the key or the enrollment costs nothing, and an agent without its policy fetches it again.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, do: publish, on: b1, says: one}
  - {at: 25s, fault: agent-damage, envoys: "web1.*", file: key, copies: one}
  - {at: 30s, fault: agent-damage, envoys: "web1.*", file: place, copies: one}
  - {at: 30s, fault: agent-damage, envoys: "web2.*", file: work}
  - {at: 35s, do: publish, on: b1, says: two}
expect:
  - {finally: {envoy: web1.b2.example.com, applied: two}}
  - {finally: {envoy: web2.b2.example.com, applied: two}}
