name: a machine lacks the policy for a day
about: An agent stops before a publish. A day later both bolts warn of it, also after a further publish, until it is back.
rules: [QU-113]
bolts: {count: 2, tier1: 5m, checkin: 30m}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 2s, do: publish, on: b1, says: one}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 10m, fault: agent-crash, envoys: "web1.*", until: 26h}
  - {at: 20m, do: publish, on: b1, says: two}
  - {at: 25h, do: publish, on: b2, says: three}
expect:
  - {at: 24h, expect: {on: b1, check: convergence, is: ok}}
  - {at: 24h40m, expect: {on: b1, check: convergence, is: warning}}
  - {at: 24h40m, expect: {on: b2, check: convergence, is: warning}}
  - {at: 25h50m, expect: {on: b2, check: convergence, is: warning}}
  - finally: {on: b1, check: convergence, is: ok}
  - finally: {on: b2, check: convergence, is: ok}
settle: 1h
