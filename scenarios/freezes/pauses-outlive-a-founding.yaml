name: the freeze and hold of a standalone server hold in the spanner that it founds
about: Its machines are drained to another bolt, and the held one restarts. Both orders are ended there.
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 5s, do: enroll, on: [b1], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 30s, do: freeze, on: b1, pattern: "web1.*"}
  - {at: 30s, do: hold, on: b1, envoy: web2.b1.example.com}
  - {at: 40s, do: grow, bolt: b1}
  - {at: 50s, do: found, on: b1}
  - {at: 55s, do: admit, bolts: [b2], by: b1}
  - {at: 80s, do: drain, on: b1, bolt: b1}
  - {at: 100s, fault: agent-crash, envoys: "web2.*", until: 105s}
  - {at: 2m, do: publish, on: b2, says: new}
  - {at: 3m, do: unfreeze, on: b2}
  - {at: 3m, do: release, on: b2, envoy: web2.b1.example.com}
expect:
  - {at: 175s, expect: {on: b2, serves: 3}}
  - {at: 175s, expect: {version: new, exactly: 1}}
  - {finally: {version: new}}
  - {finally: {on: b1, check: freeze, is: ok}}
  - {finally: {on: b1, check: hold, is: ok}}
