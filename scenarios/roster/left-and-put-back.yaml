name: left and put back
about: A bolt leaves, and its machine gets a disk from before. The others show it the row by which it left, so it invites nobody any more.
rules: [GS-15]
bolts: {count: 3, patterns: "*.{name}.example.com", tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, fault: keep-image, bolt: b3, as: before}
  - {at: 90s, do: leave, bolt: b3}
  - {at: 120s, fault: old-image, bolt: b3, image: before}
  - {at: 150s, do: invite, on: b3, as: late, id: late}
expect:
  - {finally: {bolt: b3, is: left}}
  - {finally: {members: [b1, b2]}}
  - {finally: {answer: late, is: [NOT_A_MEMBER]}}
settle: 60s
