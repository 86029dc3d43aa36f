name: a hold runs out between two check-ins, while no bolt answers
about: The agent notices the end at its next check-in, and its wait of ten seconds for a bolt begins then.

bolts: {count: 1, tier1: 5s, checkin: 20s}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: enroll, on: b1, envoys: 30, hostname: "web{n}.b1.example.com"}
  - {at: 2s, do: publish, on: b1, says: first}
  - {at: 30s, fault: crash, bolt: b1, until: 100s}
  - {at: 50s, do: vigo-hold, envoys: "web*", for: 8s}
expect:
  - {at: 60s, expect: {version: first, exactly: 30}}
