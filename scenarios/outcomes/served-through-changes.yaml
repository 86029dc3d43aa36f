name: served through changes
about: A bolt is drained. Its machines are served all the while.
catches: moved-machine-waits
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: drain, on: b1, bolt: b1, to: b2}
expect:
  - {finally: {on: b2, serves: 3}}
settle: 3m
