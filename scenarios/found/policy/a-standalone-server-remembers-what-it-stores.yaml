name: a standalone server remembers what it stores
about: After more versions than it keeps, its history in memory is the one that a start would read.
catches: standalone-history-is-never-cut
bolts: {count: 1, each: {b1: {standalone: true}}}
settle: 30s
steps:
  - {at: 1s, do: publish, on: b1, says: version 1}
  - {at: 2s, do: publish, on: b1, says: version 2}
  - {at: 3s, do: publish, on: b1, says: version 3}
  - {at: 4s, do: publish, on: b1, says: version 4}
  - {at: 5s, do: publish, on: b1, says: version 5}
  - {at: 6s, do: publish, on: b1, says: version 6}
  - {at: 7s, do: publish, on: b1, says: version 7}
  - {at: 8s, do: publish, on: b1, says: version 8}
  - {at: 9s, do: publish, on: b1, says: version 9}
  - {at: 10s, do: publish, on: b1, says: version 10}
  - {at: 11s, do: publish, on: b1, says: version 11}
  - {at: 12s, do: publish, on: b1, says: version 12}
  - {at: 13s, do: publish, on: b1, says: version 13}
  - {at: 14s, do: publish, on: b1, says: version 14}
  - {at: 15s, do: publish, on: b1, says: version 15}
  - {at: 16s, do: publish, on: b1, says: version 16}
  - {at: 17s, do: publish, on: b1, says: version 17}
  - {at: 18s, do: publish, on: b1, says: version 18}
  - {at: 19s, do: publish, on: b1, says: version 19}
  - {at: 20s, do: publish, on: b1, says: version 20}
  - {at: 21s, do: publish, on: b1, says: version 21}
