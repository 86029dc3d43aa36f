name: a restored agent is adopted twice with one run number
about: The first adopter wins, and has to learn the run that the agent reported to the second.

seed: 119003343
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 45s, do: set-authors, on: b1, keys: [anna, anna-2, bob, erin], need: 2}
  - {at: 59s, do: make-token, on: b4, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 30d}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b3.example.com", envoys: 1, via: b4}
  - {at: 1m4s223ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b2.example.com", envoys: 1}
  - {at: 1m35s248ms, fault: crash, bolt: b1, until: 2m51s467ms}
  - {at: 1m57s414ms, fault: crash, bolt: b2, until: 3m4s758ms}
  - {at: 2m10s73ms, fault: agent-keep-image, envoys: "*", as: agents-at-221365}
  - {at: 2m19s556ms, do: publish-crates, on: b3, says: at 2m19s556ms, lines: [{match: "*", crates: [assets]}], without: [], edition: 27}
  - {at: 2m51s285ms, fault: bridge, groups: [[b1, b2], [b3, b4]], by: b1, until: 3m23s805ms}
  - {at: 3m6s695ms, do: make-token, on: b2, as: t6x187695, hostnames: t6x187695-*, uses: 5}
  - {at: 3m7s695ms, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 3m41s365ms, fault: agent-old-image, envoys: "*", copy: agents-at-221365}
  - {at: 5m25s, do: remove, on: b3, bolt: b2, recovery: true}
  - {at: 5m30s, do: repair, activate: false}
  - {at: 5m45s, do: repair, activate: false}
  - {at: 6m, do: repair, activate: false}
