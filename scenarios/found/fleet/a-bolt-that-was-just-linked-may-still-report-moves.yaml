name: a bolt that was just linked may still report moves
about: A bolt restarts while machines are on their way to it. It counts them in the moment between the new stream and the first notice over it.
seed: 115001015
catches: routing-misses-the-drain
bolts: {count: 2, tier1: 30s, tier2: 1m, checkin: 10s, tiny: [fleet-page, copy-page, whole-fleet, fleet-commit, exchanges], costs: {connection: 83333us, checkin: 53571us, report: 3571us, enrollment: 53571us, adoption: 17857us, catalog: 3571us}, each: {b1: {standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {standalone: false}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 14, hostname: "crowd{n}.b1.example.com"}
  - {at: 1m, do: drain, on: b1, bolt: b1, rate: 2}
  - {at: 1m2ms, fault: slow, bolt: b1, speed: 10%, until: 2m14s239ms}
  - {at: 1m352ms, fault: disk-full, bolt: b2, until: 1m3s278ms}
  - {at: 1m352ms, do: pin, on: b1, hostname: crowd3.b1.example.com, to: b1}
  - {at: 1m734ms, do: drain-status, on: b2, bolt: b1}
  - {at: 1m19s723ms, fault: power-cut, bolt: b2, until: 1m51s118ms}
  - {at: 1m32s905ms, fault: delay, by: 200ms..2s, until: 1m57s216ms}
  - {at: 1m53s451ms, fault: restart, bolt: b2}
  - {at: 1m57s832ms, do: drain-status, on: b2, bolt: b2}
  - {at: 3m46s, do: return, on: b2, bolt: b2, dry_run: first}
  - {at: 4m51s, do: repair, activate: true}
  - {at: 5m6s, do: repair, activate: true}
  - {at: 5m21s, do: repair, activate: true}
