name: vanished machines return elsewhere
about: A group is off while its bolt is drained. Its machines come back at other bolts, which ends the warning.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.b1.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 6, hostname: "{id}"}
  - {at: 60s, fault: agent-crash, envoys: "web-*", until: 130s}
  - {at: 115s, do: drain, on: b1, bolt: b1}
expect:
  - {at: 114s, expect: {on: b1, check: ephemeral machines, is: warning}}
  - finally: {on: b1, check: ephemeral machines, is: ok}
