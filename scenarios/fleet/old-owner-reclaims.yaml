name: an old owner reclaims
about: >-
  An envoy has moved on, and its former bolt is put back to a backup in which it still serves it. Its agent holds the
  higher place and stays where it is; what the old owner hands over in its name leads nobody anywhere.
rules: [PL-1, PL-8]
bolts: {count: 3, tier1: 10s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 90s, fault: keep-image, bolt: b1, as: before}
  - {at: 100s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b3}
  - {at: 150s, fault: old-image, bolt: b1, image: before}
  - {at: 200s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b3, id: again}
  - {at: 250s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b2, id: elsewhere}
expect:
  - {at: 149s, expect: {envoy: web1.b1.example.com, served_by: b3}}
  - finally: {envoy: web1.b1.example.com, served_by: b3}
  - finally: {answer: again, is: [PLACEMENT_CHANGED]}
  - finally: {answer: elsewhere, is: [PLACEMENT_CHANGED]}
  - finally: {on: b1, serves: 0}
