name: a bolt is reset to a list whose release is lost
about: After its next start it serves nothing, although its peer goes on publishing under the former list.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: set-authors, on: b2, keys: [anna, bob], need: 1}
  - {at: 30s, fault: keep-image, bolt: b2, as: before}
  - {at: 31s, fault: isolate, bolts: b2, until: 60s}
  - {at: 40s, do: set-authors, on: b2, keys: [carol, dan], need: 1, anew: true}
  - {at: 41s, do: reset-authors, on: b1}
  - {at: 45s, fault: old-image, bolt: b2, image: before}
  - {at: 70s, fault: restart, bolt: b1}
  - {at: 80s, do: publish-crates, on: b2, says: later, lines: [{match: "*", crates: [base]}]}
