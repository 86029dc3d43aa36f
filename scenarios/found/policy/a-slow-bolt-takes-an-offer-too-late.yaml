name: a slow bolt takes an offer too late
about: The machine arrives at the bolt that had offered it on, and is listed only there.
seed: 127004855
bytes: true
bolts: {count: 4, tier1: 5s, tier2: 10s, checkin: 20s, each: {b1: {tier2: 7s, stale_after: 30s}}, costs: {connection: 268292us, checkin: 4878us, report: 4878us, enrollment: 24390us, adoption: 24390us, catalog: 4878us}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 21, hostname: "crowd{n}.b1.example.com"}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 1m, fault: slow, bolt: b2, speed: 0.01%, until: 1m8s737ms}
  - {at: 1m3s324ms, do: enroll, on: b1, envoys: 4, hostname: "slow63324-{n}.b1.example.com"}
  - {at: 1m5s324ms, do: pin, on: b1, hostname: slow63324-1.b1.example.com, to: b4}
  - {at: 1m5s324ms, do: pin, on: b1, hostname: slow63324-2.b1.example.com, to: b4, dry_run: first}
  - {at: 1m5s324ms, do: pin, on: b1, hostname: slow63324-3.b1.example.com, to: b4}
  - {at: 1m5s324ms, do: pin, on: b1, hostname: slow63324-4.b1.example.com, to: b4}
  - {at: 1m6s324ms, do: rebalance, on: b4, rate: 1}
  - {at: 1m7s394ms, fault: restart, bolt: b1}
  - {at: 1m20s861ms, fault: slow, bolt: b4, speed: 0.01%, until: 1m35s281ms}
  - {at: 1m31s2ms, do: reassign, on: b1, envoy: crowd5.b1.example.com, from: b1, to: b4}
  - {at: 1m33s373ms, fault: slow, bolt: b1, speed: 0.01%, until: 1m50s399ms}
  - {at: 1m45s598ms, fault: slow, bolt: b4, speed: 10%, until: 2m668ms}
  - {at: 1m45s939ms, fault: agent-crash-loop, envoys: "*", every: 4s, until: 2m26s506ms}
  - {at: 1m45s946ms, do: reassign, on: b1, envoy: crowd17.b1.example.com, from: b1, to: b2, dry_run: first}
  - {at: 1m46s119ms, fault: disk-read-only, bolt: b2, until: 1m47s119ms}
  - {at: 1m46s120ms, do: pin, on: b2, hostname: unwritten-106119.example.com, to: b2}
  - {at: 1m46s219ms, do: make-token, on: b2, as: unwritten-106119, hostnames: "*", dry_run: first}
  - {at: 1m46s315ms, fault: slow, bolt: b3, speed: 0.1%, until: 2m17s183ms}
  - {at: 1m46s319ms, do: invite, on: b2, as: uninvited-106119, dry_run: first}
  - {at: 1m46s395ms, do: reassign, on: b3, envoy: web2.b1.example.com, from: b1, to: b4}
  - {at: 1m46s419ms, do: pin, on: b2, hostname: unwritten-106119.example.com, to: b2, dry_run: first}
  - {at: 1m46s519ms, do: publish, on: b2, says: unwritten-106119.example.com, dry_run: first}
  - {at: 1m46s619ms, do: drain, on: b2, bolt: b2, dry_run: first}
  - {at: 1m46s719ms, do: push, on: b2, bolt: b2, dry_run: first}
  - {at: 1m48s652ms, do: reassign, on: b4, envoy: crowd6.b1.example.com, from: b1, to: b4}
  - {at: 1m48s666ms, fault: lost-answer, envoys: "*", until: 2m2s279ms, says: same}
  - {at: 1m55s688ms, fault: disk-full, bolt: b1, until: 1m56s688ms}
  - {at: 1m55s689ms, do: pin, on: b1, hostname: unwritten-115688.example.com, to: b1}
  - {at: 1m55s788ms, do: make-token, on: b1, as: unwritten-115688, hostnames: "*", dry_run: first}
  - {at: 1m55s888ms, do: invite, on: b1, as: uninvited-115688, dry_run: first}
  - {at: 1m55s988ms, do: pin, on: b1, hostname: unwritten-115688.example.com, to: b1, dry_run: first}
  - {at: 1m56s88ms, do: publish, on: b1, says: unwritten-115688.example.com, dry_run: first}
  - {at: 1m56s188ms, do: drain, on: b1, bolt: b1, dry_run: first}
  - {at: 1m56s288ms, do: push, on: b1, bolt: b1, dry_run: first}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web1.b1.example.com, to: b4}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web2.b1.example.com, to: b3}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web3.b1.example.com, to: b2}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web1.b2.example.com, to: b4}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web2.b2.example.com, to: b3}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web1.b3.example.com, to: b4}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web2.b3.example.com, to: b3, dry_run: first}
  - {at: 2m9s806ms, do: pin, on: b1, hostname: web3.b3.example.com, to: b3}
  - {at: 2m11s208ms, do: rebalance, on: b1, rate: 50}
  - {at: 2m12s644ms, do: rebalance-order, on: b1, order: status, dry_run: first}
  - {at: 3m9s, do: repair, activate: true}
  - {at: 3m24s, do: repair, activate: true}
  - {at: 3m39s, do: repair, activate: true}
