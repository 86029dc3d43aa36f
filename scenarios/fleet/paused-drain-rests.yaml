name: a paused drain moves no machine
about: A drain of one machine a second is paused after two of ten, and the other eight stay.
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}
  - {at: 30s, do: drain, on: b1, bolt: b1, rate: 1}
  - {at: 32500ms, do: drain-order, on: b1, bolt: b1, order: pause}
settle: 2m
expect:
  - {finally: {on: b2, serves: 2}}
