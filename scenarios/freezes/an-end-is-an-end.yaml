name: what was made in the future ends when the clock is trusted
about: >-
  A bolt makes a token, an invite, a freeze and a hold while its clock is a month ahead. Once the corrected clock is
  trusted, the token and the invite are revoked, and the pauses last for their two minutes. An earlier token stays.
rules: [BO-17]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 10s, do: publish, on: b1, says: old}
  - {at: 15s, do: make-token, on: b1, as: earlier, hostnames: "*"}
  - {at: 20s, fault: clock-jump, bolt: b1, by: 30d}
  - {at: 40s, do: make-token, on: b1, as: future, hostnames: "*"}
  - {at: 40s, do: invite, on: b1, as: bound, ttl: 1h, for: b2}
  - {at: 40s, do: freeze, on: b1, pattern: "*", for: 2m}
  - {at: 40s, do: hold, on: b1, envoy: web.b1.example.com, for: 2m}
  - {at: 60s, fault: clock-jump, bolt: b1, by: -30d}
  - {at: 80s, do: trust-clock, bolt: b1}
  - {at: 90s, do: enroll-with, enrollment_token: future, hostname: thief.b1.example.com}
  - {at: 90s, do: join, bolt: b2, via: b1, with: bound, id: late}
  - {at: 240s, do: enroll-with, enrollment_token: earlier, hostname: new.b1.example.com}
expect:
  - {at: 190s, expect: {on: b1, check: freeze, is: warning}}
  - {at: 190s, expect: {on: b1, check: hold, is: warning}}
  - {at: 230s, expect: {on: b1, check: freeze, is: ok}}
  - {at: 230s, expect: {on: b1, check: hold, is: ok}}
  - finally: {answer: late, is: [TOKEN_REVOKED]}
  - finally: {envoy: thief.b1.example.com, refused: [VOUCHER_REFUSED]}
  - finally: {envoy: new.b1.example.com, served_by: b1}
