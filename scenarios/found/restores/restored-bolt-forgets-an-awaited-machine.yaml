name: a restored bolt forgets an awaited machine
about: A machine that is off was handed to the bolt after its backup. P6 has to take the missing seat for a known limitation.

bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 15s, fault: keep-image, bolt: b2, as: backup}
  - {at: 20s, do: enroll, on: b1, hostname: web.b1.example.com}
  - {at: 40s, fault: agent-crash, envoys: web.b1.example.com}
  - {at: 50s, do: reassign, on: b1, envoy: web.b1.example.com, from: b1, to: b2, id: move}
  - {at: 90s, fault: old-image, bolt: b2, image: backup, notice: true}
expect:
  - {finally: {answer: move, is: [reassigned]}}
