name: a run expires by a clock that was behind
about: The checks warn only until the clock is corrected.
bolts: {count: 2, tier1: 5s, checkin: 5s, each: {b2: {clock: -40d}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 40s, fault: clock-jump, bolt: b2, by: 40d}
  - {at: 50s, do: publish, on: b1, says: new}
