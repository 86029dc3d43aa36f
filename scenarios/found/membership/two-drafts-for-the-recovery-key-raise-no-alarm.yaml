name: two drafts for the recovery key raise no alarm
about: A bolt drafts two removals that are signed elsewhere and handed to a bolt from which it does not hear. Both rows have one number, which is no sign of a clone.
catches: recovery-drafts-raise-an-alarm
seed: 2472
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 1m14s323ms, do: remove, on: b3, bolt: b1, recovery: true}
  - {at: 1m21s891ms, do: mark, bolt: b4, as: b4-until-81891}
  - {at: 1m22s659ms, do: remove-signed, on: b5, bolt: b4, cut: b4-until-81891, via: b1}
  - {at: 1m23s703ms, do: remove-signed, on: b5, bolt: b4, cut: b4-until-81891, via: b1}
  - {at: 2m8s, do: repair, activate: true}
  - {at: 2m23s, do: repair, activate: true}
  - {at: 2m38s, do: repair, activate: true}
