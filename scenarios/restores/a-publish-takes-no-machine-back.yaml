name: a publish after a restore takes no machine back
about: The machines hold a later version than the backup. Another policy is refused, and the one that they have is accepted.
rules: [PO-122]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: old, lines: [{match: "*"}]}
  - {at: 40s, do: backup, bolt: b1, as: night}
  - {at: 60s, do: publish-crates, on: b1, says: new, lines: [{match: "*"}]}
  - {at: 100s, do: restore, bolt: b1, backup: night}
  - {at: 200s, id: same, do: publish-crates, on: b1, says: old, lines: [{match: "*"}], stacks: checked}
  - {at: 205s, id: edited, do: publish-crates, on: b1, says: other, lines: [{match: "*"}], stacks: checked}
  - {at: 230s, id: latest, do: publish-crates, on: b1, says: new, lines: [{match: "*"}], stacks: checked}
expect:
  - {always: {version: new}, from: 90s}
  - {finally: {answer: same, is: [MACHINES_AHEAD]}}
  - {finally: {answer: edited, is: [MACHINES_AHEAD]}}
  - {finally: {answer: latest, is: [published]}}
