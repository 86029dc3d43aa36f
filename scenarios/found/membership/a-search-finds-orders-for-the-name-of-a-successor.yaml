name: a search finds orders for the name of a successor
about: The successor b3 is listed as b2, so an order that names b2 is about it.
seed: 5
bolts: {count: 3, tier1: 5s}
settle: 2m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: leave, bolt: b2, successor: b3}
  - {at: 35s, do: return, on: b1, bolt: b3}
  - {at: 40s, do: follow-advice}
