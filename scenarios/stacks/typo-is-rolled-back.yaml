name: a typo breaks every web server until it is rolled back
about: >-
  Version 2 misspells a directive of nginx. Published without a plan, it reaches all web servers within one interval and
  leaves the database alone. Their bolts show the failure, and a rollback ends it at once.
bolts: {count: 2, tier1: 5s, checkin: 20s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, do: enroll, on: b2, hostname: db1.b2.example.com}
  - {at: 20s, do: publish, on: b1, stacks: v1}
  - {at: 60s, do: publish, on: b1, stacks: v2, harm: {does: fails, contains: ssl_sesion_cache, shows_in: service nginx}}
  - {at: 120s, do: rollback, on: b2, version: 1}
expect:
  - {at: 100s, expect: {harmed: fails, exactly: 6}}
  - {at: 100s, expect: {on: b2, counts: {degraded: 3, converged: 1}}}
  - {at: 130s, expect: {harmed: false}}
  - finally: {version: 1}
settle: 3m
