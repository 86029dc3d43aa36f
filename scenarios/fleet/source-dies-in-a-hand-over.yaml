name: source dies in a hand over
about: The target has the promise, and the source dies before it lets go. It learns afterwards where the machine went.
rules: [PL-18]
bolts: {count: 3, tier1: 5s, checkin: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 100s, fault: delay, by: 1s..1s, from: b1, to: b2, until: 105s}
  - {at: 100s, do: drain, on: b2, bolt: b2, to: b1}
  - {at: 101s500ms, fault: power-cut, bolt: b2, until: 400s}
expect:
  - {at: 390s, expect: {on: b1, serves: 1}}
  - {finally: {on: b2, serves: 0}}
settle: 3m
