name: served beside outages
about: The only other bolt is down for minutes. That costs the machines of this one nothing.
catches: lonely-bolt-serves-nobody
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: crash, bolt: b2, until: 4m}
expect:
  - {at: 230s, expect: {on: b1, serves: 3}}
settle: 2m
