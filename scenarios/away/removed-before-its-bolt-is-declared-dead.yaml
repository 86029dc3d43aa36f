name: removed before its bolt is declared dead
about: The key of a machine is stolen while its bolt is down. No other bolt adopts it later.
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 60s, fault: power-cut, bolt: b3}
  - {at: 61s, id: out, do: take-out, on: b1, envoy: web1.b3.example.com}
  - {at: 100s, do: takeover, on: b2, bolt: b3}
  - {at: 110s, do: publish, on: b2, says: two}
expect:
  - finally: {answer: out, is: [taken-out], confirmed: false}
  - finally: {envoy: web2.b3.example.com, applied: two}
  - {never: {envoy: web1.b3.example.com, applied: two}}
