name: a removal by a recovery key whose appointment is undone
about: The former recovery key removes the bolt that replaced it. What the new key has signed has no effect then, and every bolt lists it as undone.
seed: 1235
network: {latency: 10ms..60ms}
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m, do: admit, bolts: b4, by: b1}
  - {at: 1m1s500ms, do: mark, bolt: b1, as: b1-before-61500}
  - {at: 1m1s500ms, do: replace-recovery, on: b1, lost: true}
  - {at: 1m2s210ms, do: remove-signed, on: b1, bolt: b1, cut: b1-before-61500, former: true}
  - {at: 1m25s438ms, do: mark, bolt: b4, as: b4-until-85438}
  - {at: 1m42s181ms, do: remove, on: b2, bolt: b4, cut: b4-until-85438, recovery: true}
  - {at: 5m6s, do: repair, activate: true}
  - {at: 5m21s, do: repair, activate: true}
  - {at: 5m36s, do: repair, activate: true}
