name: a standby keeps a file that the next version names
about: >-
  Only the oldest kept version names one of the files, and the publish that displaces it names it again. The primary finds it
  at its standby, which must not delete it while it fetches the new policy. So the answer waits for no transfer.
catches: files-go-before-the-newest-policy-is-here
seed: 6
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: one}}}}
settle: 30s
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: publish-crates, on: b1, says: first, lines: [{match: "*", crates: [assets]}]}
  - {at: 32s, do: publish-crates, on: b1, says: version 2, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 33s, do: publish-crates, on: b1, says: version 3, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 34s, do: publish-crates, on: b1, says: version 4, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 35s, do: publish-crates, on: b1, says: version 5, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 36s, do: publish-crates, on: b1, says: version 6, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 37s, do: publish-crates, on: b1, says: version 7, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 38s, do: publish-crates, on: b1, says: version 8, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 39s, do: publish-crates, on: b1, says: version 9, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 40s, do: publish-crates, on: b1, says: version 10, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 41s, do: publish-crates, on: b1, says: version 11, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 42s, do: publish-crates, on: b1, says: version 12, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 43s, do: publish-crates, on: b1, says: version 13, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 44s, do: publish-crates, on: b1, says: version 14, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 45s, do: publish-crates, on: b1, says: version 15, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 46s, do: publish-crates, on: b1, says: version 16, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 47s, do: publish-crates, on: b1, says: version 17, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 48s, do: publish-crates, on: b1, says: version 18, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 49s, do: publish-crates, on: b1, says: version 19, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 50s, do: publish-crates, on: b1, says: version 20, lines: [{match: "*", crates: [assets]}], edition: 2}
  - {at: 59s, fault: delay, from: b2, to: b1, by: 300ms, until: 65s}
  - {at: 1m, id: again, do: publish-crates, on: b1, says: again, lines: [{match: "*", crates: [assets]}]}
expect:
  - {at: 61700ms, expect: {answer: again, is: [published], confirmed: true}}
