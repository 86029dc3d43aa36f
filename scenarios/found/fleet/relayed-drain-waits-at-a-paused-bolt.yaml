name: a relayed drain waits at a paused bolt
about: The bolt carries the order out when it wakes, so the operator must not be told that it was refused.
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, fault: pause, bolt: b2, until: 90s}
  - {at: 31s, id: drain, do: drain, on: b3, bolt: b2, to: b3}
expect:
  - {finally: {answer: drain, is: [NO_ANSWER]}}
