name: a bolt learns of a removal while it dials the removed bolt
about: No stream comes of that, so the removed bolt does not take itself for a member again.

seed: 122012840
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b2: {stale_after: 60s}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 1m9s7ms, fault: wipe, bolt: b2}
  - {at: 1m41s236ms, do: admit, bolts: b2, by: b3}
  - {at: 2m6s149ms, fault: swizzle, bolts: [b1, b3], until: 3m19s123ms}
  - {at: 2m30s879ms, do: publish-crates, on: b1, says: at 3m10s398ms, lines: [{match: "*", crates: [base, assets]}], without: [package curl, group ops, command init], edition: 2, signed: one-short, propose: true}
  - {at: 2m44s968ms, fault: keep-image, bolt: b1, as: backup-b1-316758}
  - {at: 3m9s82ms, do: remove, on: b2, bolt: b3}
  - {at: 4m23s850ms, fault: delay, by: 200ms..2s, until: 5m33s}
  - {at: 4m29s206ms, do: publish-crates, on: b1, says: at 4m29s206ms, lines: [{match: web2.*, crates: [assets, db, accounts, tools, web, base]}, {match: web1.b1.example.com, crates: [tools, db, assets]}, {match: "*", crates: [db, accounts, tools, base]}], without: [], edition: 1, stacks: checked}
  - {at: 5m16s758ms, fault: old-image, bolt: b1, image: backup-b1-316758}
  - {at: 5m43s, do: join, bolt: b2, with: for-b2, via: b3, retry: 5s}
  - {at: 6m38s, do: repair, activate: true}
  - {at: 6m53s, do: repair, activate: true}
  - {at: 7m8s, do: repair, activate: true}
