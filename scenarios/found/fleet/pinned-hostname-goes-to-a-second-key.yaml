name: a pinned hostname goes to a second key
about: >-
  A hostname is pinned away from the bolt that serves it. Its new owner has to refuse it to another machine.
rules: [EN-4]
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 1m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 30s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 70s, do: pin, on: b2, hostname: web1.b1.example.com, to: b2}
  - {at: 71s, do: enroll, on: b2, hostname: web1.b1.example.com}
expect:
  - {never: {on: b2, serves: 1}}
  - {finally: {on: b1, serves: 1}}
