name: a beacon that a takeover asked for comes again by a slower route
about: The restarted bolt keeps only the second, so its transit is what the age may lack.

seed: 119008438
network: {latency: 1ms..20ms, between: 5ms..10ms}
bolts: {count: 4, tier1: 30s, tier2: 10s, checkin: 10s, each: {b2: {clock: -600000ms}}, tiny: [roster-page, fleet-page, policy-page, envoy-page, whole-fleet, fleet-commit]}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m, fault: power-cut, bolt: b1, until: 3m3s}
  - {at: 1m54s241ms, fault: power-cut, bolt: b3, until: 3m5s}
  - {at: 1m55s435ms, fault: restart, bolt: b2}
  - {at: 1m55s760ms, do: set-intervals, bolt: b2, tier1: 4s502ms, tier2: 8s342ms}
  - {at: 2m35s, do: takeover, on: b2, bolt: b1}
  - {at: 3m35s, do: return, on: b4, bolt: b1}
  - {at: 4m40s, do: repair, activate: false}
  - {at: 4m55s, do: repair, activate: false}
  - {at: 5m10s, do: repair, activate: false}
