name: an order is confirmed when a second disk has it
about: >-
  b3 is cut off. Its orders take effect there, and are not confirmed. On the other side a second disk confirms a publish,
  but a revocation needs every member, until b3 is declared dead.
rules: [BO-101, BO-102, BO-103]
settle: 60s
bolts: {count: 3, tier1: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: all, by: b1}
  - {at: 10s, id: linked, do: publish, on: b3, says: first, files: {size: 300kB}}
  - {at: 12s, do: make-token, on: b1, as: leaked, hostnames: "*"}
  - {at: 20s, fault: partition, groups: [[b1, b2], [b3]], until: 120s}
  - {at: 20100ms, id: just-cut, do: pin, on: b3, hostname: x.b1.example.com, to: b3}
  - {at: 50s, id: alone, do: publish, on: b3, says: second}
  - {at: 52s, id: again, do: publish, on: b3, says: second}
  - {at: 55s, id: two, do: pin, on: b1, hostname: y.b1.example.com, to: b2}
  - {at: 55s, id: not-all, do: revoke-token, on: b1, enrollment_token: leaked}
  - {at: 60s, do: takeover, on: b1, bolt: b3}
  - {at: 70s, id: all-living, do: revoke-token, on: b1, enrollment_token: leaked}
  - {at: 150s, do: return, on: b3, bolt: b3}
  - {at: 160s, id: healed, do: publish, on: b3, says: second}
expect:
  - {at: 11s, expect: {answer: linked, is: [published], confirmed: true}}
  - {at: 21s, expect: {on: b3, owner_of: x.b1.example.com, is: b3}}
  - {at: 35s, expect: {answer: just-cut, is: [pinned], confirmed: false}}
  - {at: 51s, expect: {answer: alone, is: [published], confirmed: false}}
  - {at: 51s, expect: {on: b3, gives: second}}
  - {at: 53s, expect: {answer: again, is: [published], confirmed: false}}
  - {at: 56s, expect: {answer: two, is: [pinned], confirmed: true}}
  - {at: 56s, expect: {answer: not-all, is: [token-revoked], confirmed: false}}
  - {at: 71s, expect: {answer: all-living, is: [token-revoked], confirmed: true}}
  - {finally: {answer: healed, is: [published], confirmed: true}}
  - {finally: {on: b1, gives: second}}
