name: a restored standby gets its own version back from its copy
about: It published that version before the restore, so the version does not end the warning of the restore.
catches: returned-version-ends-a-restore
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: none}}}}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: backup, bolt: b2, as: nightly}
  - {at: 30s, do: publish, on: b2, says: after the backup}
  - {at: 35s, fault: partition, groups: [[b1], [b2]], until: 50s}
  - {at: 43s, do: promote, on: b2}
  - {at: 70s, fault: isolate, bolts: b2, until: 90s}
  - {at: 70s, do: restore, bolt: b2, backup: nightly, keep_config: true}
  - {at: 2m, do: return, on: b1, bolt: b1}
