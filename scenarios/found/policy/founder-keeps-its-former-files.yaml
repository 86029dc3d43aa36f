name: a founder keeps the files of its former versions
about: The first version of the spanner has no files, and the one from before the founding keeps its own.
seed: 33392
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 4m21s75ms, do: publish-crates, on: b1, says: at 1m25s113ms again, lines: [{match: db*, crates: [base, tools, accounts, assets]}, {match: "*", crates: [web, tools, accounts, assets], port: 81}], without: [user deploy], edition: 5}
  - {at: 4m56s625ms, do: publish-crates, on: b1, says: at 4m56s625ms, lines: [{match: "*", crates: []}], without: [], edition: 4}
  - {at: 5m47s495ms, do: grow, bolt: b1}
  - {at: 5m48s995ms, do: admit, bolts: b2, by: b1}
  - {at: 6m31s, do: repair, activate: true}
  - {at: 6m46s, do: repair, activate: true}
  - {at: 7m1s, do: repair, activate: true}
