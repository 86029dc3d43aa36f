name: a bolt is declared dead by one whose admission its witnesses have not stored
about: >-
  They refuse its question, so it judges by what it has heard itself.
seed: 135000353
network: {between: 5ms..10ms}
bolts: {count: 6, tier1: 5s, tier2: 10s, checkin: 5s, stale_after: 20s, each: {b1: {segment: far, standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {segment: far, standalone: false}, b4: {segment: far}, b6: {segment: far}}, tiny: [roster-page, policy-page, reconciliation-page, whole-fleet, fleet-commit, reports]}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 1m41s934ms, fault: disk-read-only, bolt: b3, until: 1m42s934ms}
  - {at: 1m41s935ms, do: pin, on: b3, hostname: unwritten-101934.example.com, to: b3}
  - {at: 1m42s34ms, do: make-token, on: b3, as: unwritten-101934, hostnames: "*", dry_run: first}
  - {at: 1m42s134ms, do: invite, on: b3, as: uninvited-101934, dry_run: first}
  - {at: 1m42s234ms, do: pin, on: b3, hostname: unwritten-101934.example.com, to: b3, dry_run: first}
  - {at: 1m42s334ms, do: publish, on: b3, says: unwritten-101934.example.com, dry_run: first}
  - {at: 1m42s434ms, do: drain, on: b3, bolt: b3, dry_run: first}
  - {at: 1m42s534ms, do: push, on: b3, bolt: b3, dry_run: first}
  - {at: 1m45s406ms, fault: disk-read-only, bolt: b2, until: 3m11s670ms}
  - {at: 1m45s451ms, fault: lose-disk, bolt: b4, until: 2m8s403ms}
  - {at: 1m47s71ms, do: admit, bolts: b6, by: b3, dry_run: first}
  - {at: 1m58s191ms, fault: lose-disk, bolt: b3, until: 2m6s802ms}
  - {at: 2m11s971ms, do: repair}
  - {at: 2m13s580ms, fault: lose-disk, bolt: b3, until: 2m52s63ms}
  - {at: 2m20s168ms, do: repair}
  - {at: 2m57s316ms, do: repair}
  - {at: 4m14s, do: repair, activate: false}
  - {at: 4m29s, do: repair, activate: false}
  - {at: 4m44s, do: repair, activate: false}
