name: removed bolt that keeps talking
about: A removed bolt goes on minting and claiming. Its rows count as nothing, spread no further, and it learns that it was removed.
rules: [RO-14]
bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: isolate, bolts: [b3], until: 120s}
  - {at: 70s, do: remove, on: b1, bolt: b3}
  - {at: 80s, do: claim, bolt: b3, patterns: ["*.example.com"]}
  - {at: 90s, do: invite, on: b3, as: useless, ttl: 1h}
expect:
  - {finally: {bolt: b3, is: removed}}
  - {finally: {members: [b1, b2]}}
  - {finally: {on: b1, owner_of: a.b3.example.com, is: nobody}}
