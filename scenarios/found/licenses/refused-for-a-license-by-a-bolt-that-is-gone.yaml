name: a machine was refused for a license by a bolt that is gone
about: The machine knows no other bolt, so that refusal stays its last answer although no license is full.
seed: 4511
bytes: true
bolts: {count: 4, tier1: 3s, tier2: 60s, checkin: 60s, multicast: false, tiny: [roster-page, fleet-page, policy-page, reconciliation-page, envoy-page, whole-fleet, exchanges], each: {b1: {nodes: 3, license_mode: local}, b2: {nodes: 2, license_mode: local}, b3: {nodes: 12, license_mode: aggregate}, b4: {nodes: 3, license_mode: local}}}
settle: 5m54s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m1s629ms, do: make-token, on: b3, as: t5x62629, hostnames: t5x62629-*, uses: 3, ttl: 30d, dry_run: first}
  - {at: 1m2s629ms, do: enroll-with, enrollment_token: t5x62629, hostname: "t5x62629-6-{n}.b4.example.com", envoys: 2, via: b1}
  - {at: 1m18s215ms, fault: isolate, bolts: b4, until: 2m30s52ms}
  - {at: 1m20s587ms, do: enroll-with, enrollment_token: t5x62629, hostname: "t5x62629-7-{n}.b4.example.com", envoys: 1, via: b3}
  - {at: 1m20s665ms, do: take-out, on: b4, envoy: t5x62629-6-1.b4.example.com, dry_run: first}
  - {at: 1m21s165ms, fault: power-cut, bolt: b4, until: 2m30s52ms}
  - {at: 1m37s845ms, do: takeover, on: b1, bolt: b4}
  - {at: 2m40s656ms, do: return, on: b1, bolt: b4}
  - {at: 2m45s656ms, do: rebalance, on: b1, dry_run: first}
  - {at: 3m9s828ms, fault: isolate, bolts: b4, until: 3m13s828ms}
  - {at: 3m9s844ms, fault: stream-cut, until: 3m27s}
  - {at: 3m9s928ms, do: enroll, on: b4, hostname: stranger189828.b4.example.com, dry_run: first}
  - {at: 3m12s828ms, fault: power-cut, bolt: b4}
  - {at: 3m14s828ms, do: remove, on: b1, bolt: b4, recovery: true}
  - {at: 3m57s, do: remove, on: b1, bolt: b4, recovery: true, dry_run: first}
  - {at: 5m14s828ms, do: admit-envoy, on: b1, envoy: stranger189828.b4.example.com}
  - {at: 6m34s828ms, do: admit-envoy, on: b3, envoy: stranger189828.b4.example.com, dry_run: first}
  - {at: 6m39s828ms, do: repair, activate: true}
  - {at: 6m54s828ms, do: repair, activate: true}
  - {at: 7m9s828ms, do: repair, activate: true}
