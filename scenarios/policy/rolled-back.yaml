name: rolled back
about: >-
  An operator goes back to an older version at a bolt that joined after it was published: it fetched the history, so it
  can. What is live already is refused.
rules: [PO-10]
bolts: {count: 3, tier1: 5s, tier2: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: publish, on: b1, says: good}
  - {at: 10s, do: publish, on: b1, says: bad}
  - {at: 20s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 90s, do: rollback, on: b3, version: "2", id: live}
  - {at: 100s, do: rollback, on: b3, version: "1", id: back}
  - {at: 130s, do: rollback, on: b2, version: "9", id: unknown}
expect:
  - {at: 89s, expect: {on: b3, gives: bad}}
  - finally: {answer: live, is: [VERSION_IS_LIVE]}
  - finally: {answer: back, is: [published]}
  - finally: {answer: unknown, is: [VERSION_UNKNOWN]}
  - finally: {on: b1, gives: good}
  - finally: {that: one policy everywhere}
