name: a machine is sent to the standby after a rename that nobody heard of
about: >-
  The last fleet of b1 and its copy have the machine under its former name. b3 sends the agent to the standby, which
  has to fetch its runs from the copy all the same.
catches: runs-are-sought-by-hostname
bolts: {count: 3, tier1: 5s, checkin: 20s, each: {b1: {peers: {standby: b2}}}}
settle: 2m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 15s, do: publish, on: b2, says: one}
  - {at: 20s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: make-token, on: b2, as: names, hostnames: "*.b1.example.com", uses: 5, ttl: 30d}
  - {at: 40s, do: publish, on: b2, says: two}
  - {at: 70s, do: publish, on: b2, says: three}
  - {at: 119s, fault: stream-cut, from: b1, until: 130s}
  - {at: 2m, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b1.example.com}
  - {at: 2m200ms, fault: power-cut, bolt: b1}
  - {at: 2m1s, fault: agent-crash, envoys: db1.b1.example.com, until: 3m}
  - {at: 150s, do: promote, on: b2}
  - {at: 175s, fault: crash, bolt: b2, until: 4m}
  - {at: 5m, id: r, do: read-runs, on: b2, machine: db1.b1.example.com}
expect:
  - {finally: {envoy: db1.b1.example.com, runs: 5}}
