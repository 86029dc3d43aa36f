name: down while a policy is published
about: >-
  A bolt is down while others publish twice, and the author is gone when it returns. It learns of the rows from whom it
  meets, and fetches the bytes from a bolt that is not their author.
rules: [PO-9]
bolts: {count: 4, tier1: 5s, tier2: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, do: publish, on: b1, says: first}
  - {at: 90s, fault: crash, bolt: b4, until: 200s}
  - {at: 120s, do: publish, on: b2, says: second}
  - {at: 150s, fault: crash, bolt: b2, until: 300s}
expect:
  - {at: 89s, expect: {on: b4, gives: first}}
  - {at: 205s, expect: {on: b1, gives: second}}
  - {at: 260s, expect: {on: b4, gives: second}}
  - {at: 310s, expect: {on: b2, gives: second}}
  - finally: {that: one policy everywhere}
