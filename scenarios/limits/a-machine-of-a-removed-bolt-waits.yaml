name: a machine of a removed bolt waits
about: It enrolled while its bolt was cut off, and nobody admits it.
settle: 60s
bolts: {count: 3, tier1: 5s, checkin: 5s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, fault: isolate, bolts: b3, until: 41s}
  - {at: 21s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 40s, do: remove, on: b1, bolt: b3}
  - {at: 60s, fault: stop, bolt: b3}
