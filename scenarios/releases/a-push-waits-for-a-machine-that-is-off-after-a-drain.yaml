name: a push waits for a machine that is off after a drain
about: The target runs the last release, and takes the push for a machine that has yet to check in there.
rules: [CV-13]
bolts: {count: 2, tier1: 2s, checkin: 10s, each: {b2: {release: 0.7.0}}}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 6s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 20s, fault: agent-crash, envoys: web1.b1.example.com, until: 4m}
  - {at: 60s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 3m, do: push, on: b1, envoys: "*", id: p}
expect:
  - finally: {answer: p, is: [pushed], confirmed: true}
