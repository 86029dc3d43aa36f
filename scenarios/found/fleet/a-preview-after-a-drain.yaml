name: a preview after a drain
about: Two machines are off while their bolt is drained. Lists, counts, the preview of a publish and its waves all have them.
catches: hand-over-drops-the-state
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 60s, fault: agent-crash, envoys: "web[12].b2.example.com"}
  - {at: 100s, do: drain, on: b1, bolt: b2, to: b1}
