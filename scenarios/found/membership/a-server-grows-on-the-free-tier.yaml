name: a server grows on the free tier
about: It has no authority by which to check the license of its peer, so it counts that one as without a license.
seed: 34866
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {nodes: 3, license_mode: aggregate, standalone: true}, b2: {nodes: 12, license_mode: aggregate}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 1m, do: install-license, bolt: b1, nodes: 2, ends: 3650d, tier: commercial, file: genuine, alone: false, unchecked: false}
  - {at: 1m5s121ms, do: grow, bolt: b1}
  - {at: 1m5s621ms, do: found, on: b1, dry_run: first}
  - {at: 1m6s621ms, do: admit, bolts: b2, by: b1, dry_run: first}
  - {at: 2m8s, do: repair, activate: false}
  - {at: 2m23s, do: repair, activate: false}
  - {at: 2m38s, do: repair, activate: false}
