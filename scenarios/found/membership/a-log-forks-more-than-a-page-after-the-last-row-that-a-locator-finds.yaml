name: a log forks more than a page after the last row that a locator finds
about: >-
  Each bolt has a branch of the log of b1. Every fetch began with a full page of rows that the asking bolt had, so
  the two never got the same member list.
seed: 135000500
catches: unpin-ignored
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, tiny: [roster-page, fleet-page, reconciliation-page, envoy-page, exchanges, reports], each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m18s711ms, fault: keep-image, bolt: b1, as: b1-at-91115}
  - {at: 1m21s643ms, do: pin, on: b1, hostname: web1.b1.example.com, to: b2}
  - {at: 1m21s643ms, do: pin, on: b1, hostname: web1.b2.example.com, to: b2}
  - {at: 1m21s643ms, do: pin, on: b1, hostname: web2.b2.example.com, to: b2}
  - {at: 1m24s853ms, fault: partition, groups: [[b2], [b1]], until: 1m57s751ms}
  - {at: 1m31s115ms, fault: old-image, bolt: b1, image: b1-at-91115}
  - {at: 1m41s996ms, fault: keep-image, bolt: b1, as: b1-at-136022}
  - {at: 2m3s746ms, fault: isolate, bolts: b2, until: 3m15s}
  - {at: 2m16s22ms, fault: old-image, bolt: b1, image: b1-at-136022}
  - {at: 2m48s666ms, do: pin, on: b1, hostname: slow86238-4.b2.example.com, to: b1}
  - {at: 2m51s524ms, do: takeover, on: b1, bolt: b2}
  - {at: 3m13s822ms, do: pin, on: b1, hostname: slow86238-4.b2.example.com}
  - {at: 3m17s261ms, do: return, on: b2, bolt: b2}
  - {at: 3m45s, do: return, on: b1, bolt: b2}
  - {at: 3m50s, do: repair, activate: true}
  - {at: 4m5s, do: repair, activate: true}
  - {at: 4m20s, do: repair, activate: true}
