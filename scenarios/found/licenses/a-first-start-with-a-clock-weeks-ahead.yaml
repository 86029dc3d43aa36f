name: a first start with a clock weeks ahead
about: The server stores that time. Once its clock is set, the check `time` says to trust it, and machines enroll again.
seed: 92200279
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {tier2: 7s}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b3}
  - {at: 2s, do: join, bolt: b3, with: for-b3, retry: 1s}
  - {at: 1m21s700ms, fault: clock-jump, bolt: b3, by: 15d}
  - {at: 1m37s970ms, do: make-token, on: b1, as: unseen98970, hostnames: unseen98970-*.b1.example.com, uses: 2}
  - {at: 1m38s970ms, do: enroll-with, enrollment_token: unseen98970, envoys: 2, hostname: "unseen98970-{n}.b1.example.com"}
  - {at: 1m38s970ms, fault: agent-crash-at-write, envoys: unseen98970-*.b1.example.com, number: 0, moment: after}
  - {at: 1m56s700ms, do: enroll, on: b3, hostname: weeks81700.b3.example.com}
  - {at: 2m18s771ms, fault: wipe, bolt: b3}
  - {at: 2m20s994ms, do: admit, bolts: b3, by: b2}
  - {at: 3m22s, do: join, bolt: b3, with: for-b3, via: b2, retry: 5s}
  - {at: 3m47s, do: repair, activate: true}
  - {at: 4m2s, do: repair, activate: true}
  - {at: 4m17s, do: repair, activate: true}
expect:
  - {at: 19s, expect: {noted: joined}}
exercise: [repair, list, enroll]
