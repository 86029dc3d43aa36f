name: redirects in a circle
about: >-
  An envoy went from b1 to b2 and back, and b1 is put back to a backup that sends it to b2, which sends it to b1. The
  agent shows that it took the higher place, so b1 serves it again instead of sending it round.
rules: [PL-6, EV-5]
bolts: {count: 2, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2], by: b1}
  - {at: 60s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 90s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 120s, fault: keep-image, bolt: b1, as: to-b2}
  - {at: 130s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b2, to: b1}
  - {at: 170s, fault: old-image, bolt: b1, image: to-b2}
expect:
  - {at: 119s, expect: {envoy: web1.b1.example.com, served_by: b2}}
  - {at: 169s, expect: {envoy: web1.b1.example.com, served_by: b1}}
  - finally: {envoy: web1.b1.example.com, served_by: b1}
