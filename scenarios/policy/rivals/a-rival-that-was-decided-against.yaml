name: a dead bolt returns with a version that was decided against
about: The publish after the takeover is the decision, so the next one is not refused.
rules: [PO-151]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 50s, fault: isolate, bolts: b3, until: 150s}
  - {at: 60s, do: publish, on: b3, says: lost}
  - {at: 90s, do: takeover, on: b1, bolt: b3}
  - {at: 100s, do: publish, on: b1, says: decided}
  - {at: 180s, do: return, on: b1, bolt: b3}
  - {at: 190s, do: pull, on: b1}
  - {at: 200s, id: next, do: publish-crates, on: b1, says: next, lines: [{match: "*"}], stacks: checked}
expect:
  - {finally: {answer: next, is: [published]}}
