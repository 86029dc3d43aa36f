name: a bolt is drained while machines fail over to it
about: One of them has saved its new placement and has not checked in, so the drain does not count it yet.
seed: 51045
network: {latency: 10ms..60ms}
catches: killed-agent-runs-unanswered
bolts: {count: 2, tier1: 3s, tier2: 10s, checkin: 20s, tiny: [fleet-commit], each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 3m14s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 8, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 45s, do: install-servers, bolts: [b1, b2], version: 0.10.0}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 50s, do: publish, on: b2, says: to be read, dry_run: first}
  - {at: 1m, fault: power-cut, bolt: b1, until: 2m2s}
  - {at: 1m, fault: agent-crash, envoys: web5.b1.example.com}
  - {at: 1m442ms, do: install-agents, envoys: "*", version: 0.10.0, upgrade: works, trial: 100s}
  - {at: 1m696ms, do: drain, on: b2, bolt: b2, rate: 2, to: b1, dry_run: first}
  - {at: 1m14s, do: takeover, on: b2, bolt: b1}
  - {at: 1m16s248ms, do: install-agents, envoys: "*", version: 0.10.0, upgrade: boasts, trial: 20s}
  - {at: 1m20s, do: count-envoys, on: b2}
  - {at: 1m20s, do: read-envoys, on: b2, offset: 0, limit: 500, pages: 1}
  - {at: 1m21s798ms, do: drain-status, on: b2, bolt: b2}
  - {at: 1m26s414ms, do: drain-status, on: b2, bolt: b2, dry_run: true}
  - {at: 2m59s, do: return, on: b2, bolt: b1}
  - {at: 3m4s, do: repair, activate: true}
