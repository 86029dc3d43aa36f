name: a successor is admitted during the leave
about: b1 waits for a slow keeper of its journal while b2 admits its successor. The leave is rightly refused, unlike its dry run.
seed: 99201291
bolts: {count: 4, tier1: 5s, tier2: 10s, checkin: 10s, multicast: false, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1m6s88ms, fault: disk-slow, bolt: b3, by: 2s, until: 2m25s624ms}
  - {at: 1m6s449ms, fault: disk-read-only, bolt: b1, until: 1m7s449ms}
  - {at: 1m6s749ms, do: pin, on: b1, hostname: unwritten-66449.example.com, to: b1, dry_run: first}
  - {at: 1m47s206ms, do: leave, bolt: b1, successor: b4, dry_run: first}
  - {at: 1m50s739ms, do: admit, bolts: b4, by: b2, dry_run: first}
  - {at: 3m19s, do: admit, bolts: b4, by: b2}
  - {at: 3m39s, do: remove, on: b2, bolt: b1, recovery: true, dry_run: first}
  - {at: 3m44s, do: repair, activate: false}
  - {at: 3m59s, do: repair, activate: false}
  - {at: 4m14s, do: repair, activate: false}
