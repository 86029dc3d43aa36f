name: dry run of an undoing before the removal
about: The dry run shows what a cut would undo while the bolt is still a member. The order itself is refused until it is removed.
bolts: {count: 2, tier1: 5s}
settle: 30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 5s, do: pin, on: b2, hostname: a.example.com, to: b2}
  - {at: 10s, do: mark, bolt: b2, as: theft}
  - {at: 20s, do: undo-removals, on: b1, bolt: b2, cut: theft, within: 36500d, dry_run: first}
