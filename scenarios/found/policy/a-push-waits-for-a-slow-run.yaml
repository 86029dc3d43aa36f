name: a push waits for a slow run
about: The machine is served long before the run under way has ended, and runs for the push after it.
bolts: {count: 1, checkin: 5s, each: {b1: {standalone: true}}}
steps:
  - {at: 5s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish, on: b1, says: hello}
  - {at: 30s, fault: agent-slow, envoys: "*", by: 1m, until: 38s}
  - {at: 45s, do: push, on: b1, envoys: "*"}
expect:
  - {at: 3m, expect: {version: 1}}
