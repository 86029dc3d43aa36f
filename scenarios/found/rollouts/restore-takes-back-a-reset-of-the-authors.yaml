name: a restore takes back a reset of the authors
about: A bolt is restored to before its reset. It trusts the former list again, and serves nothing that is signed under the new one.
bolts: {count: 2, tier1: 5s, tier2: 30s, checkin: 15s}
settle: 3m10s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 40s, do: publish, on: b1, says: before the authors}
  - {at: 45s, do: set-authors, on: b1, keys: [anna, anna-2, carol], need: 1}
  - {at: 50s, fault: keep-image, bolt: b2, as: before}
  - {at: 60s, do: set-authors, on: b1, keys: [bob, erin], need: 1, anew: true}
  - {at: 65s, do: reset-authors, on: b2}
  - {at: 70s, do: set-authors, on: b1, keys: [bob, dan, erin], need: 1}
  - {at: 80s, fault: old-image, bolt: b2, image: before}
