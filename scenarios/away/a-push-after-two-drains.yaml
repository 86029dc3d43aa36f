name: a push after two drains
about: The machines have come through the bolt that is off. The first bolt still remembers sending them there.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 40s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 55s, do: drain, on: b1, bolt: b2, to: b3}
  - {at: 75s, fault: stop, bolt: b2, until: 2m}
  - {at: 80s, id: push, do: push, on: b3, envoys: "*"}
expect:
  - {at: 74s, expect: {on: b3, serves: 3}}
  - finally: {answer: push, is: [pushed], confirmed: true}
