name: a signed version behind many unsigned ones
about: One side of a split turns authors on, and the other publishes more versions than a bolt keeps. Both have to end with the signed one, and take it for the live one.
bolts: {count: 2, tier1: 2s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: first}
  - {at: 8s, fault: isolate, bolts: b2, until: 40s}
  - {at: 9s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 11s, do: publish, on: b2, says: at 11}
  - {at: 12s, do: publish, on: b2, says: at 12}
  - {at: 13s, do: publish, on: b2, says: at 13}
  - {at: 14s, do: publish, on: b2, says: at 14}
  - {at: 15s, do: publish, on: b2, says: at 15}
  - {at: 16s, do: publish, on: b2, says: at 16}
  - {at: 17s, do: publish, on: b2, says: at 17}
  - {at: 18s, do: publish, on: b2, says: at 18}
  - {at: 19s, do: publish, on: b2, says: at 19}
  - {at: 20s, do: publish, on: b2, says: at 20}
  - {at: 21s, do: publish, on: b2, says: at 21}
  - {at: 22s, do: publish, on: b2, says: at 22}
  - {at: 23s, do: publish, on: b2, says: at 23}
  - {at: 24s, do: publish, on: b2, says: at 24}
  - {at: 25s, do: publish, on: b2, says: at 25}
  - {at: 26s, do: publish, on: b2, says: at 26}
  - {at: 27s, do: publish, on: b2, says: at 27}
  - {at: 28s, do: publish, on: b2, says: at 28}
  - {at: 29s, do: publish, on: b2, says: at 29}
  - {at: 30s, do: publish, on: b2, says: at 30}
  - {at: 31s, do: publish, on: b2, says: at 31}
  - {at: 32s, do: publish, on: b2, says: at 32}
  - {at: 33s, do: publish, on: b2, says: at 33}
  - {at: 80s, id: pulled-at-b1, do: pull, on: b1}
  - {at: 80s, id: pulled-at-b2, do: pull, on: b2}
expect:
  - {finally: {answer: pulled-at-b1, is: [pulled]}}
  - {finally: {answer: pulled-at-b2, is: [pulled]}}
