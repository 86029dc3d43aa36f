name: founder without its database
about: >-
  The founder loses its database. It refuses to found a second spanner, and gets the member list back by an invite of
  the other bolt. Its machine is served by it again.
rules: [AD-28, AD-29]
bolts: {count: 2, tier1: 30s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 150s, fault: wipe, bolt: b1}
  - {at: 152s, do: found, on: b1, id: again}
  - {at: 154s, do: invite, on: b2, as: invite}
  - {at: 155s, do: join, bolt: b1, with: invite}
expect:
  - finally: {answer: again, is: [DATABASE_LOST]}
  - finally: {envoy: web1.b1.example.com, served_by: b1}
