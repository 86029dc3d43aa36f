name: an enrollment waits for the first fallback list
about: Agents enroll again at a bolt that has just started, and are sent to an owner whose address has changed. Only the list leads them there.
catches: enrollment-lacks-the-fallback-list
seed: 99204696
network: {latency: 50us..100us}
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {nodes: 3, license_mode: local}, b2: {nodes: 12, license_mode: aggregate}, b3: {nodes: 2, license_mode: local}, b4: {nodes: 3, license_mode: aggregate, license_ends: 1m22s806ms}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 44s, do: install-license, bolt: b4, alone: true, spare: 100}
  - {at: 45s, do: enroll, on: b4, envoys: 10, hostname: "full{n}.b4.example.com", dry_run: first}
  - {at: 58s, do: install-license, bolt: b4, alone: true, spare: 0}
  - {at: 1m, fault: agent-damage, envoys: "*", file: place, copies: both, until: 1m1s888ms}
  - {at: 1m3s, do: install-license, bolt: b4, alone: true, spare: 0}
  - {at: 1m3s449ms, do: drain, on: b1, bolt: b4, rate: 2, dry_run: first}
  - {at: 1m5s, fault: restart, bolt: b4}
  - {at: 1m5s126ms, do: drain-status, on: b3, bolt: b4, dry_run: first}
  - {at: 1m7s, fault: clock-jump, bolt: b4, by: 15d}
  - {at: 1m40s, do: install-license, bolt: b4, alone: true, spare: 0}
  - {at: 3m29s930ms, fault: take-address, bolt: b4, from: b1}
  - {at: 4m48s, do: drain-order, on: b2, bolt: b4, order: activate, dry_run: first}
  - {at: 4m53s, do: repair, activate: true}
  - {at: 5m8s, do: repair, activate: true}
  - {at: 5m23s, do: repair, activate: true}
