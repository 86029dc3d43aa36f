name: a slow bolt relays the count of a drain
about: Adopted machines check in between the count and its answer.

seed: 122011415
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 15s, costs: {connection: 882352us, checkin: 66176us, report: 22058us, enrollment: 22058us, adoption: 22058us, catalog: 4411us}, each: {b1: {standalone: true, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: true}}}
settle: 3m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: invite, on: b1, as: for-b2}
  - {at: 2s, do: join, bolt: b2, with: for-b2, retry: 1s}
  - {at: 20s, do: enroll, on: b1, envoys: 20, hostname: "crowd{n}.b1.example.com"}
  - {at: 52s358ms, do: make-token, on: b1, as: spent-92358, hostnames: spent-92358-*}
  - {at: 53s358ms, do: enroll-with, enrollment_token: spent-92358, hostname: spent-92358-first.b1.example.com, via: b1}
  - {at: 1m100ms, do: enroll, on: b1, hostname: twice60000.b1.example.com}
  - {at: 1m14s370ms, do: join, bolt: b2, with: for-b2, retry: 5s}
  - {at: 1m32s390ms, fault: pause, bolt: b1, until: 2m10s790ms}
  - {at: 1m39s509ms, do: promote, on: b2, without_copy: false}
  - {at: 1m44s492ms, do: enroll-with, enrollment_token: spent-92358, hostname: spent-92358-second.b1.example.com, via: b2}
  - {at: 1m57s839ms, do: take-out, on: b2, envoy: twice60000.b1.example.com, by_key: true}
  - {at: 2m34s726ms, fault: slow, bolt: b1, speed: 0.01%, until: 3m12s5ms}
  - {at: 2m36s54ms, do: drain-status, on: b1, bolt: b2}
  - {at: 5m18s, do: set-sync, bolt: b1, sync: none}
  - {at: 5m42s, do: return, on: b1, bolt: b1}
  - {at: 5m42s, do: join, bolt: b2, with: for-b2, retry: 5s}
  - {at: 5m42s, do: return, on: b1, bolt: b1}
  - {at: 6m17s, do: drain-order, on: b2, bolt: b2, order: activate}
  - {at: 6m22s, do: repair, activate: true}
  - {at: 6m37s, do: repair, activate: true}
  - {at: 6m52s, do: repair, activate: true}
