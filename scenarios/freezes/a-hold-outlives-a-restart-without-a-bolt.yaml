name: a hold outlives a restart without a bolt, and both kinds end by themselves
about: The agent starts while its server is off, and makes no run before the hold's time is up.
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 5s, do: enroll, on: [b1], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 30s, do: hold, on: b1, envoy: web1.b1.example.com, for: 3m}
  - {at: 30s, do: freeze, on: b1, pattern: "web2.*", for: 3m}
  - {at: 35s, do: publish, on: b1, says: new}
  - {at: 40s, fault: crash, bolt: b1, until: 2m}
  - {at: 45s, fault: agent-crash, envoys: "*", until: 50s}
expect:
  - {at: 205s, expect: {version: old}}
  - {at: 230s, expect: {version: new}}
  - {at: 230s, expect: {on: b1, check: freeze, is: ok}}
