name: removed while its bolt cannot write
about: The disk of the machine's bolt is full. The removal is in force all the same, also at that bolt.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: disk-full, bolt: b3, until: 3m}
  - {at: 70s, id: out, do: take-out, on: b1, envoy: web1.b3.example.com}
  - {at: 90s, do: read-envoys, on: b2}
expect:
  - finally: {answer: out, is: [taken-out], confirmed: false}
  - finally: {on: b3, serves: 1}
