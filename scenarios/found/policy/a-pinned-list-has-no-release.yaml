name: a new list of authors is pinned, and its first release is refused
about: The bolt trusts a list for which it has no release. The repairs have to see that, although no served policy shows it.
bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: grow, bolt: b1}
  - {at: 21s, id: anew, do: set-authors, on: b1, keys: [anna, bob], need: 2, anew: true}
  - {at: 25s, do: found, on: b1}
  - {at: 30s, do: admit, bolts: b2, by: b1}
exercise: [repair, publish]
expect:
  - {finally: {answer: anew, is: [NOT_A_MEMBER]}}
