name: a new author after a restore takes no machine back
about: A change of the list publishes the policy of the backup again. Only the removal of a key is too urgent to be refused.
rules: [PO-122]
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 15s, do: publish-crates, on: b1, says: first, lines: [{match: "*"}]}
  - {at: 18s, do: set-authors, on: b1, keys: [anna, bob], need: 1}
  - {at: 25s, do: publish-crates, on: b1, says: old, lines: [{match: "*"}]}
  - {at: 40s, do: backup, bolt: b1, as: night}
  - {at: 60s, do: publish-crates, on: b1, says: new, lines: [{match: "*"}]}
  - {at: 100s, do: restore, bolt: b1, backup: night}
  - {at: 200s, id: added, do: set-authors, on: b1, keys: [anna, bob, carol], need: 1}
  - {at: 230s, id: removal, do: set-authors, on: b1, keys: [anna, carol], need: 1}
expect:
  - {at: 225s, expect: {version: new}}
  - {finally: {answer: added, is: [MACHINES_AHEAD]}}
  - {finally: {answer: removal, is: [published]}}
