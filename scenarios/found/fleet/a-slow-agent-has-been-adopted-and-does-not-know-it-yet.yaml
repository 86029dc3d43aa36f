name: a slow agent has been adopted and does not know it yet
about: The reply of the adopting bolt comes too late. The drain of the bolt that the machine never reached need not count it.
seed: 117001915
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, costs: {connection: 673076us, checkin: 19230us, report: 3846us, enrollment: 19230us, adoption: 57692us, catalog: 3846us}, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 8, hostname: "crowd{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 1m4s696ms, do: pin, on: b1, hostname: web2.b2.example.com, to: b1}
  - {at: 1m5s761ms, do: rebalance, on: b1, rate: 1, dry_run: first}
  - {at: 1m6s602ms, fault: restart, bolt: b2}
  - {at: 1m14s882ms, fault: crash, bolt: b1, until: 2m15s82ms}
  - {at: 1m41s889ms, fault: agent-slow, envoys: "*", by: 12s, until: 2m29s156ms}
  - {at: 1m45s82ms, do: takeover, on: b2, bolt: b1}
  - {at: 2m20s117ms, fault: restart, bolt: b2}
  - {at: 2m27s903ms, do: takeover, on: b2, bolt: b1}
  - {at: 2m29s699ms, do: follow-advice}
  - {at: 5m18s, do: repair, activate: true}
  - {at: 5m33s, do: repair, activate: true}
  - {at: 5m48s, do: repair, activate: true}
