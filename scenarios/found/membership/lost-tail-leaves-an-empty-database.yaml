name: a lost tail leaves an empty database
about: >-
  A disk loses all since before its server joined. That shows as a lost database, and once the server has joined again no loss of writes is left to show.
seed: 99200416
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 45s, do: publish-crates, on: b1, says: before the damage, lines: [{match: "*", crates: [base, assets]}], dry_run: first}
  - {at: 2m27s198ms, do: grow, bolt: b1}
  - {at: 2m27s698ms, do: found, on: b1, dry_run: first}
  - {at: 2m28s698ms, do: admit, bolts: b2, by: b1}
  - {at: 3m7s46ms, fault: disk-lose-tail, bolt: b2, last: 1m38s778ms, until: 3m7s91ms}
  - {at: 3m16s976ms, do: admit, bolts: b2, by: b1}
  - {at: 3m18s951ms, fault: restart, bolt: b2}
  - {at: 4m26s, do: repair, activate: true}
  - {at: 4m41s, do: repair, activate: true}
  - {at: 4m56s, do: repair, activate: true}
