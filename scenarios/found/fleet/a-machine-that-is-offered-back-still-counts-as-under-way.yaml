name: a machine that is offered back still counts as under way
about: A machine that is off is handed over, and then offered back with a lost reply. It knows only its first bolt, which must not call itself drained.
seed: 113000371
catches: refused-move-never-tried-again
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {drift: 10000}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m, do: reassign, on: b1, envoy: web2.b2.example.com, from: b2, to: b1, dry_run: first}
  - {at: 1m449ms, fault: power-cut, bolt: b2, until: 1m33s}
  - {at: 1m30s, fault: restart, bolt: b1}
  - {at: 2m22s292ms, fault: power-cut, bolt: b1, until: 3m10s292ms}
  - {at: 2m22s292ms, fault: agent-crash, envoys: web3.b1.example.com}
  - {at: 2m22s579ms, fault: stop, bolt: b2, until: 2m34s415ms}
  - {at: 3m2s292ms, do: pin, on: b2, hostname: web3.b1.example.com, to: b2, dry_run: first}
  - {at: 3m26s295ms, do: pin, on: b2, hostname: web3.b1.example.com, to: b1}
  - {at: 3m26s295ms, do: pin, on: b2, hostname: web2.b2.example.com, to: b2, dry_run: first}
  - {at: 3m26s295ms, do: pin, on: b2, hostname: web3.b2.example.com, to: b1, dry_run: first}
  - {at: 3m26s314ms, fault: crash-at-effect, bolt: b1, number: 37, until: 3m32s898ms}
  - {at: 3m26s314ms, do: reassign, on: b1, envoy: web3.b1.example.com, from: b1, to: b2, dry_run: first}
  - {at: 3m27s385ms, do: rebalance, on: b2, rate: 50}
  - {at: 4m27s, do: return, on: b2, bolt: b1}
  - {at: 4m32s, do: repair, activate: true}
  - {at: 4m47s, do: repair, activate: true}
  - {at: 5m2s, do: repair, activate: true}
