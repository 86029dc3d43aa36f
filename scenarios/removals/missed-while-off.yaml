name: a bolt gets the removal that it has missed
about: It starts while it is cut off, serves its machine once it has waited in vain, and catches up when the split ends.
rules: [PL-104]
bolts: {count: 3, tier1: 2s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 10s, do: enroll, on: b2, hostname: web.b2.example.com}
  - {at: 20s, fault: stop, bolt: b2, until: 40s}
  - {at: 30s, do: take-out, on: b1, envoy: web.b1.example.com}
  - {at: 35s, fault: isolate, bolts: b2, until: 70s}
settle: 90s
expect:
  - {at: 65s, expect: {on: b2, check: removals, is: warning}}
  - finally: {on: b2, check: removals, is: ok}
