name: a second merge comes before a canary is missed
about: The canary counts as silent on the next version, and is not replaced by another one.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: bad, staged: true, harm: {does: cuts-off}}
  - {at: 70s, do: publish, on: b1, says: bad2, staged: true, harm: {does: cuts-off}}
  - {at: 150s, do: tend-rollout, on: b1, halted: abort}
expect:
  - {always: {harmed: cuts-off, at_most: 1}}
  - {at: 145s, expect: {on: b1, rollout: halted}}
