name: a machine is removed while the standby is awaited and enrolls again
about: The removal is logged as final, so a restored primary knows that the machine came back by a token.

seed: 125001225
catches: sb-1-serves-from-copy
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 48s350ms, fault: keep-image, bolt: b1, as: b1-at-210676}
  - {at: 59s1ms, do: make-token, on: b3, as: t4x60001, hostnames: web1.b1.example.com, uses: 2, ttl: 1m}
  - {at: 1m, fault: partition, groups: [[b1], [b2]], until: 1m12s558ms}
  - {at: 1m1ms, do: take-out, on: b1, envoy: web1.b1.example.com, replace: true, by_key: true}
  - {at: 1m9s, do: enroll, on: b2, hostname: twice60000.b1.example.com}
  - {at: 1m17s419ms, do: enroll-again, enrollment_token: t4x60001, envoys: web1.b1.example.com, via: b1}
  - {at: 1m37s413ms, fault: crash-at-write, bolt: b1, moment: before-write, until: 2m30s155ms}
  - {at: 2m10s321ms, fault: lose-disk, bolt: b2, until: 2m21s387ms}
  - {at: 3m30s676ms, fault: old-image, bolt: b1, image: b1-at-210676}
  - {at: 3m34s, do: set-sync, bolt: b1, sync: none}
  - {at: 3m35s, fault: restart, bolt: b1}
  - {at: 3m58s, do: return, on: b1, bolt: b1}
  - {at: 3m58s, do: join, bolt: b2, with: for-b2, retry: 5s}
  - {at: 4m8s, do: repair, activate: true}
  - {at: 4m23s, do: repair, activate: true}
  - {at: 4m38s, do: repair, activate: true}
