name: machines are restored while their adopter hands them on
about: They return to their first bolt, and each is counted once.

seed: 125000939
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 15s, costs: {connection: 56603us, checkin: 42452us, report: 42452us, enrollment: 14150us, adoption: 14150us, catalog: 14150us}, each: {b1: {accept: [b3, b4]}}}
settle: 3m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 22, hostname: "crowd{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 8, hostname: "web{n}.b3.example.com"}
  - {at: 1m362ms, fault: crash, bolt: b2, until: 1m11s862ms}
  - {at: 1m362ms, fault: crash, bolt: b3, until: 2m1s722ms}
  - {at: 1m533ms, do: drain, on: b1, bolt: b1}
  - {at: 1m1s595ms, fault: slow, bolt: b1, speed: 0.1%, until: 1m33s328ms}
  - {at: 1m11s362ms, do: takeover, on: b1, bolt: b2}
  - {at: 1m16s722ms, do: takeover, on: b1, bolt: b3}
  - {at: 1m17s810ms, fault: agent-keep-image, envoys: "*.b3.example.com", as: agents-at-102020}
  - {at: 1m33s279ms, fault: agent-restart, envoys: "*"}
  - {at: 1m40s682ms, do: publish, on: b1, says: load-100682}
  - {at: 1m42s20ms, fault: agent-old-image, envoys: "*.b3.example.com", copy: agents-at-102020}
  - {at: 1m42s803ms, fault: crash-at-effect, bolt: b1, number: 17, until: 2m6s788ms}
  - {at: 2m53s, do: repair, activate: true}
  - {at: 3m8s, do: repair, activate: true}
  - {at: 3m23s, do: repair, activate: true}
