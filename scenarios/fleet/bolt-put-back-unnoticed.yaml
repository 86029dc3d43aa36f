name: a bolt put back unnoticed
about: >-
  An envoy moves away and is taken out. Then its first bolt is put back to before, while the other one restarts and so
  cannot tell which fleet it had. It asks about the envoy that stays away, and stops counting it.
rules: [PL-18]
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 30s, fault: keep-image, bolt: b2, as: before}
  - {at: 35s, do: reassign, on: b1, envoy: web2.b2.example.com, from: b2, to: b1}
  - {at: 55s, do: take-out, on: b1, envoy: web2.b2.example.com}
  - {at: 70s, fault: crash, bolt: b1, until: 80s}
  - {at: 75s, fault: old-image, bolt: b2, image: before}
expect:
  - {at: 79s, expect: {on: b2, serves: 2}}
  - {finally: {on: b2, serves: 1}}
settle: 60s
