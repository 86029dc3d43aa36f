name: an old folder undoes nothing that git cannot see
about: A password is changed, and an edit is published before its commit. Folders that lack either are refused, also at another bolt after a pull, until they say that they mean it.
rules: [PO-124, PO-125]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 10s, do: publish-crates, on: b1, says: hello, lines: [{match: "*", crates: [db]}], secret: leaked, commit: true}
  - {at: 15s, do: publish-crates, on: b1, says: hello, lines: [{match: "*", crates: [db]}], secret: fresh, commit: true}
  - {at: 20s, id: secret, do: publish-crates, on: b1, says: morning, lines: [{match: "*", crates: [db]}], secret: leaked, stacks: checked}
  - {at: 25s, do: publish-crates, on: b1, says: hello, lines: [{match: "*", crates: [db, tools]}], secret: fresh}
  - {at: 30s, do: pull, on: b2}
  - {at: 35s, id: edit, do: publish-crates, on: b2, says: evening, lines: [{match: "*", crates: [db]}], secret: fresh, commit: true, stacks: checked}
  - {at: 40s, id: pulled, do: publish-crates, on: b2, says: evening, lines: [{match: "*", crates: [db, tools]}], secret: fresh, commit: true, stacks: checked}
  - {at: 45s, id: reverted, do: publish-crates, on: b2, says: night, lines: [{match: "*", crates: [db]}], secret: fresh, commit: true, stacks: checked}
  - {at: 50s, id: meant, do: publish-crates, on: b2, says: night, lines: [{match: "*", crates: [db]}], secret: leaked, stacks: checked, despite: CHANGE_UNDONE}
expect:
  - {finally: {answer: secret, is: [CHANGE_UNDONE]}}
  - {finally: {answer: edit, is: [CHANGE_UNDONE]}}
  - {finally: {answer: pulled, is: [published]}}
  - {finally: {answer: reverted, is: [published]}}
  - {finally: {answer: meant, is: [published]}}
