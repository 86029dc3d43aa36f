name: a push for a machine that is moved there and back
about: The machine hears of neither move before it is back at its bolt. The push waits for it meanwhile, also over a restart of that bolt.
bolts: {count: 2, tier1: 2s, checkin: 1m}
settle: 5m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 3s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 4s, do: publish, on: b1, says: one}
  - {at: 90s, fault: lost-answer, envoys: "*", says: same, until: 92s}
  - {at: 92s1ms, fault: lost-answer, envoys: "*", says: placed, until: 110s}
  - {at: 91s, do: push, on: b1, envoys: "*"}
  - {at: 93s, do: reassign, on: b1, envoy: web1.b1.example.com, from: b1, to: b2}
  - {at: 94s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b2, to: b1}
  - {at: 100s, fault: restart, bolt: b1}
