name: a rollback after the heal is pushed to machines that keep a rival
about: It goes back to the content that is live, so only the machines of the other side change.
rules: [PO-150]
bolts: {count: 3, tier1: 5s, checkin: 2m}
settle: 8m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 300s}
  - {at: 110s, do: publish, on: b1, says: bad}
  - {at: 111s, do: publish, on: b3, says: other-2}
  - {at: 112s, do: publish, on: b3, says: other-3}
  - {at: 113s, do: publish, on: b3, says: other-4}
  - {at: 500s, do: rollback, on: b1, version: 4}
expect:
  - {at: 499s, expect: {envoys: "*.b1.example.com", version: bad}}
  - {at: 505s, expect: {envoys: "*.b1.example.com", version: other-4}}
