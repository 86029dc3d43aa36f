name: a restored bolt that is one version behind refuses its old folder
rules: [PO-27]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 1}]}
  - {at: 40s, fault: keep-image, bolt: b1, as: backup}
  - {at: 60s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 2}]}
  - {at: 90s, fault: old-image, bolt: b1, image: backup}
  - {at: 3m, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web], port: 3}], stacks: checked, id: old}
settle: 3m
expect:
  - {finally: {answer: old, is: [STACKS_BEHIND]}}
