name: served after a takeover
about: A bolt dies and is declared dead. The other one serves its machines soon after.
catches: nobody-is-adopted
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: crash, bolt: b1, until: 5m}
  - {at: 70s, do: takeover, on: b2, bolt: b1}
  - {at: 330s, do: return, on: b2, bolt: b1}
expect:
  - {at: 150s, expect: {on: b2, serves: 3}}
settle: 2m
