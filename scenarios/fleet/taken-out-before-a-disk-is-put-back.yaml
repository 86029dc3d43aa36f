name: taken out before a disk is put back
about: An adopted envoy is taken out. Its first bolt, put back to before all that, hears of it and does not count it.
rules: [PL-16, PL-19]
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 60s, fault: power-cut, bolt: b2, until: 135s}
  - {at: 80s, fault: keep-image, bolt: b2, as: before}
  - {at: 105s, do: takeover, on: b3, bolt: b2}
  - {at: 5m, id: out, do: take-out, on: b3, envoy: web1.b2.example.com}
  - {at: 6m, fault: old-image, bolt: b2, image: before}
  - {at: 7m, do: return, on: b2, bolt: b2}
expect:
  - {finally: {answer: out, is: [taken-out]}}
  - {finally: {that: all rosters equal}}
settle: 5m
