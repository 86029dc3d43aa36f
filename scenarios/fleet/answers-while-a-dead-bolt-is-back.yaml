name: answers while a dead bolt is back
about: >-
  A bolt without power is taken for dead, and its envoys are adopted. Just as it is back, the bolt that adopted them is
  drained, so that no version told so far says where they are. Everyone still answers the same at one vector.
rules: [QU-2]
seed: 300093
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 167537ms, fault: power-cut, bolt: b2, until: 223313ms}
  - {at: 206537ms, do: admit, bolts: b6, by: b4}
  - {at: 209569ms, do: takeover, on: b5, bolt: b2}
  - {at: 225537ms, do: drain, on: b6, bolt: b1, rate: 50, to: b6}
  - {at: 226929ms, do: compare-answers, on: b1, source: local, id: back}
expect:
  - finally: {that: every envoy served}
  - finally: {answer: back, is: [equal]}
