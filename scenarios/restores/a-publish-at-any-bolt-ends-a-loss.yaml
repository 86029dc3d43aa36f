name: a publish at any bolt ends the loss of a restore
about: Long after b1 was restored, its machines get ahead for another reason. Its publish is not refused for that restore.
rules: [PO-122]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b2, says: old}
  - {at: 40s, do: backup, bolt: b1, as: night}
  - {at: 50s, do: restore, bolt: b1, backup: night}
  - {at: 90s, do: publish, on: b2, says: later}
  - {at: 110s, fault: partition, groups: [[b1], [b2]], until: 170s}
  - {at: 120s, do: publish, on: b2, says: lost}
  - {at: 150s, fault: crash, bolt: b2}
  - {at: 180s, do: takeover, on: b1, bolt: b2}
  - {at: 5m, do: pull, on: b1}
  - {at: 6m, id: next, do: publish-crates, on: b1, says: next, lines: [{match: "*"}], stacks: checked}
expect:
  - {finally: {answer: next, is: [published]}}
