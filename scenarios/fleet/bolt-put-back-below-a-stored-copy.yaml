name: a bolt put back below a stored copy
about: >-
  A bolt is put back to before some restarts and an enrollment, while the other one restarts. The copy on that one's
  disk reminds it, so the name of an envoy that is off is not given to another machine.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: b2, by: b1}
  - {at: 10s, fault: keep-image, bolt: b2, as: before}
  - {at: 15s, fault: crash-loop, bolt: b2, every: 5s, until: 45s}
  - {at: 55s, do: enroll, on: b2, hostname: app.b2.example.com}
  - {at: 80s, fault: agent-crash, envoys: app.b2.example.com, until: 150s}
  - {at: 85s, fault: crash, bolt: b1, until: 95s}
  - {at: 90s, fault: old-image, bolt: b2, image: before}
  - {at: 130s, do: enroll, on: b2, hostname: app.b2.example.com}
expect:
  - {at: 149s, expect: {envoy: app.b2.example.com, refused: [IDENTITY_CONFLICT]}}
  - {finally: {on: b1, holds_of: b2, envoys: 1}}
settle: 60s
