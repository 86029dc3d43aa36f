name: a restart before a drain is heard of after it
about: >-
  The bolt b3 learns of the drain while its last heartbeat of b4 is from before that restart. It must not call the
  drain forgotten.
seed: 147001247
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b4: {tier1: 12s}}}
settle: 3m46s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m26s817ms, fault: partition, groups: [[b1, b2, b4], [b3]], until: 4m16s719ms}
  - {at: 1m47s568ms, fault: disk-read-only, bolt: b4, until: 2m23s442ms}
  - {at: 3m51s217ms, do: drain, on: b4, bolt: b4, rate: 1, dry_run: first}
  - {at: 4m8s124ms, fault: partition, groups: [[b4], [b1, b2, b3]], until: 4m34s676ms}
  - {at: 4m8s572ms, fault: restart, bolt: b1}
  - {at: 5m33s, do: repair, activate: false}
  - {at: 5m48s, do: repair, activate: false}
  - {at: 6m3s, do: repair, activate: false}
