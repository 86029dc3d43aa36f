name: a new machine under a freeze gets the frozen version
about: >-
  One enrolls at a bolt that has restarted since the next version. Another enrolls during a rollout, at a bolt that has
  joined since, and under a second freeze that extends the first.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: enroll, on: b1, hostname: db1.b1.example.com}
  - {at: 15s, do: publish, on: b1, says: old}
  - {at: 30s, do: freeze, on: b1, pattern: "web*", for: 1m}
  - {at: 35s, do: publish, on: b1, says: new}
  - {at: 40s, fault: crash, bolt: b2, until: 45s}
  - {at: 50s, do: enroll, on: b2, hostname: web2.b2.example.com}
  - {at: 55s, do: admit, bolts: [b3], by: b1}
  - {at: 80s, do: freeze, on: b2, pattern: "web*"}
  - {at: 95s, do: publish, on: b1, says: newer, staged: true}
  - {at: 100s, do: enroll, on: b3, hostname: web3.b3.example.com}
  - {at: 3m, do: unfreeze, on: b1}
expect:
  - {at: 75s, expect: {version: old, exactly: 2}}
  - {at: 120s, expect: {version: old, exactly: 3}}
  - {at: 175s, expect: {version: old, exactly: 3}}
  - {finally: {version: newer}}
