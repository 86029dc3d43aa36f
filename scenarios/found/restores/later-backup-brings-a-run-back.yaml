name: a later backup brings a run back
about: A bolt is restored twice, the second time from a later backup. It has the last run of its machine again.
seed: 3108
network: {latency: 10ms..60ms}
bolts: {count: 3, tier1: 2s, tier2: 300s, checkin: 10s, tiny: [roster-page, fleet-page, policy-page, copy-page, exchanges], each: {}}
settle: 2m26s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 40s, do: publish, on: b1, says: before the authors, dry_run: first}
  - {at: 45s, do: set-authors, on: b1, keys: [anna-2, carol, dan, erin], need: 2}
  - {at: 56s306ms, fault: keep-image, bolt: b2, as: b2-at-167683}
  - {at: 1m43s563ms, fault: keep-image, bolt: b2, as: b2-at-313100}
  - {at: 2m47s683ms, fault: old-image, bolt: b2, image: b2-at-167683}
  - {at: 5m13s100ms, fault: old-image, bolt: b2, image: b2-at-313100}
  - {at: 6m21s, do: repair, activate: true}
  - {at: 6m36s, do: repair, activate: true}
  - {at: 6m51s, do: repair, activate: true}
