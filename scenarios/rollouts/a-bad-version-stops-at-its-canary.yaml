name: a bad version stops at its canary
about: One of twelve machines fails, every bolt halts, and an abort at another bolt brings that machine back.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, staged: true, harm: {does: fails}}
  - {at: 3m, id: back, do: rollout-abort, on: b3}
expect:
  - {always: {version: bad, at_most: 1}}
  - {at: 170s, expect: {on: b3, rollout: halted, wave: 1}}
  - {at: 170s, expect: {harmed: fails, exactly: 1}}
  - {finally: {answer: back, is: [published]}}
  - {finally: {on: b2, rollout: aborted}}
  - {finally: {version: old}}
