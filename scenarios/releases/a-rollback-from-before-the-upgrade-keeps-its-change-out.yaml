name: a rollback from before the upgrade keeps its change out
about: The upgraded bolt refuses to publish again what was withdrawn under the last release.
seed: 119000381
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {release: 0.7.0, standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 40s, do: publish-crates, on: b1, says: at 40s, lines: [{match: web1.*, crates: [assets, db, tools, web, base]}, {match: "*", crates: [base, web, tools, assets]}], without: [], edition: 1}
  - {at: 40s200ms, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: web1.*, crates: [assets, db, tools, web, base]}, {match: "*", crates: [base, web, tools, assets]}], without: [], edition: 5}
  - {at: 40s400ms, do: publish-crates, on: b1, says: at 40s worse, lines: [{match: web1.*, crates: [assets, db, tools, web, base]}, {match: "*", crates: [base, web, tools, assets]}], without: [], edition: 1}
  - {at: 40s600ms, do: roll-back-by, on: b1, versions: 2}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 1m, do: upgrade, bolts: b1, takes: 172ms}
  - {at: 2m23s760ms, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: web1.*, crates: [assets, db, tools, web, base]}, {match: "*", crates: [base, web, tools, assets]}], without: [], edition: 5, stacks: checked, id: again}
  - {at: 6m19s, do: repair, activate: true}
  - {at: 6m34s, do: repair, activate: true}
  - {at: 6m49s, do: repair, activate: true}
expect:
  - {finally: {answer: again, is: [STACKS_BEHIND]}}
