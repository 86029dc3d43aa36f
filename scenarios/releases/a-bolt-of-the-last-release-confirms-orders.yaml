name: a bolt of the last release confirms orders
about: The only other member runs the last release, and answers all requests by which an order is confirmed.
rules: [RL-3, BO-101, BO-102]
settle: 60s
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  each:
    b2: {release: 0.7.0}
steps:
  - {at: 1s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 20s, id: publish, do: publish, on: b1, says: first, files: {size: 300kB}}
  - {at: 22s, id: pin, do: pin, on: b1, hostname: db.example.org, to: b2}
  - {at: 24s, id: token, do: make-token, on: b1, as: leaked, hostnames: "*"}
  - {at: 26s, id: revocation, do: revoke-token, on: b1, enrollment_token: leaked}
  - {at: 28s, id: freeze, do: freeze, on: b1}
  - {at: 30s, id: unfreeze, do: unfreeze, on: b1}
  - {at: 32s, id: removal, do: take-out, on: b1, envoy: web.b1.example.com}
  - {at: 40s, id: leave, do: leave, bolt: b1}
expect:
  - {at: 21s, expect: {answer: publish, is: [published], confirmed: true}}
  - {at: 23s, expect: {answer: pin, is: [pinned], confirmed: true}}
  - {at: 25s, expect: {answer: token, is: [token-created], confirmed: true}}
  - {at: 27s, expect: {answer: revocation, is: [token-revoked], confirmed: true}}
  - {at: 29s, expect: {answer: freeze, is: [pause-ordered], confirmed: true}}
  - {at: 31s, expect: {answer: unfreeze, is: [pause-ordered], confirmed: true}}
  - {at: 33s, expect: {answer: removal, is: [taken-out], confirmed: true}}
  - {at: 43s, expect: {answer: leave, is: [left], confirmed: true}}
