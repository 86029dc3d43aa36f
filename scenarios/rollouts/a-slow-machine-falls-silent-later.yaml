name: a slow machine falls silent later
about: >-
  The answers to some machines are lost, so their check-ins come ever more slowly. Their bolt waits for each by the pace
  that it has seen, and no halt is due after two and a half of the usual intervals.
seed: 496
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 5s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 12s, do: make-token, on: b5, as: group, hostnames: "web-{id}.group.b4.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 3, hostname: "{id}"}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - at: 1m45s
    do: publish-crates
    on: b4
    says: ports
    lines: [{match: "*", port: 8004, crates: [web, checks]}]
    edition: 4
    plan: {waves: [rest], bake: 1m, guard: 30s}
  - {at: 2m6s851ms, fault: stream-cut, to: b5, until: 3m23s842ms}
expect:
  - {at: 190s, expect: {on: b4, rollout: running}}
settle: 2m30s
