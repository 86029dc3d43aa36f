name: a machine has come and gone before a restore
about: The peer's copy still has it, but the bolt's last fleet is that of its backup, so there is nothing to get back.
seed: 1
bolts: {count: 2, tier1: 8s, checkin: 10s}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 30s, do: backup, bolt: b2, as: before}
  - {at: 31s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 60s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b2, to: b1}
  - {at: 60s500ms, fault: stop, bolt: b2}
  - {at: 61s, do: restore, bolt: b2, backup: before, keep_config: true}
