name: a halted rollout
about: >-
  A bad version goes out in waves, fails on its two
  canaries, and every bolt halts it. Watch the other
  thirteen machines keep the good version, and the
  abort bring the canaries back.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 3s, do: publish, on: b1, says: good}
  - {at: 4s, do: enroll, on: [b1, b2, b3], envoys: 5,
     hostname: "web{n}.{name}.example.com"}
  # Every run of this version fails.
  - {at: 20s, do: publish, on: b1, says: bad, harm: {does: fails},
     plan: {waves: [{canaries: 2}, {share: 50%}, rest]}}
  # The halt needs no operator. The abort does, at any bolt.
  - {at: 55s, do: rollout-abort, on: b3}
expect:
  - {always: {version: bad, at_most: 2}, despite_faults: true}
  - {at: 54s, expect: {harmed: fails, at_least: 1}}
  - {at: 54s, expect: {on: b3, rollout: halted, wave: 1}}
  - {finally: {on: b2, rollout: aborted}}
  - {finally: {version: good}}
settle: 40s
