name: a removal with a cut answers as its dry run
about: What the cut undoes is a preview, which only the dry run has. The rest of the two answers is equal.
seed: 103000232
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m46s599ms, do: pin, on: b4, hostname: before106899.example.org, to: b4, dry_run: first}
  - {at: 1m46s899ms, do: mark, bolt: b4, as: b4-until-106899}
  - {at: 1m56s886ms, do: remove, on: b3, bolt: b4, cut: b4-until-106899, recovery: true, dry_run: first}
  - {at: 3m14s, do: repair, activate: false}
  - {at: 3m29s, do: repair, activate: false}
  - {at: 3m44s, do: repair, activate: false}
