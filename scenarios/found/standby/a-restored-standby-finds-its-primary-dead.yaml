name: a restored standby finds in its copy that its primary is dead
about: It has no living peer then, so it serves at once and waits for no fleet.
seed: 65
network: {between: 40ms..150ms}
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {segment: far, standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 55s543ms, fault: keep-image, bolt: b2, as: b2-at-157117}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 3, ttl: 1d, dry_run: first}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b2.example.com", envoys: 4}
  - {at: 1m15s555ms, do: make-token, on: b1, as: spent-115555, hostnames: spent-115555-*}
  - {at: 1m55s703ms, fault: isolate, bolts: b1, until: 2m23s175ms}
  - {at: 1m59s852ms, do: promote, on: b2, without_copy: true}
  - {at: 2m37s117ms, fault: old-image, bolt: b2, image: b2-at-157117}
  - {at: 3m20s, do: return, on: b1, bolt: b1}
  - {at: 3m30s, do: repair, activate: true}
  - {at: 3m45s, do: repair, activate: true}
  - {at: 4m, do: repair, activate: true}
