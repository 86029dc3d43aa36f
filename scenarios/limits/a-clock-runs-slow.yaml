name: a clock runs slow
about: The bolt understates ages from the start. The checks warn once the clocks are 5 seconds apart.
bolts: {count: 2, tier1: 5s, each: {b1: {drift: -10000}}}
settle: 10m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
