name: a bolt that has left a rollout holds it
about: A bolt reports of the candidate, and then publishes a version that the other does not accept. The status names it.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {accept: [b1]}}}
settle: 6m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 31s, do: publish, on: b1, says: old}
  - {at: 1m, do: publish, on: b1, says: new, plan: {waves: [rest]}}
  - {at: 1m10s, do: publish, on: b2, says: other}
