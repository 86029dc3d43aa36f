name: a withdrawn change stays out
about: A version is rolled back at another bolt. The folder that still has it cannot publish it again, unless it is forced.
rules: [PO-30]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish-crates, on: b1, says: good, lines: [{match: "*", crates: [web, assets]}]}
  - {at: 15s, do: publish-crates, on: b1, says: bad, lines: [{match: "*", crates: [web, assets]}], edition: 2}
  - {at: 20s, do: roll-back-by, on: b2, versions: 1}
  - {at: 25s, id: again, do: publish-crates, on: b1, says: bad, lines: [{match: "*", crates: [web, assets]}], edition: 2, stacks: checked}
  - {at: 30s, id: forced, do: publish-crates, on: b1, says: bad, lines: [{match: "*", crates: [web, assets]}], edition: 2}
expect:
  - {finally: {answer: again, is: [STACKS_BEHIND]}}
  - {finally: {answer: forced, is: [published]}}
