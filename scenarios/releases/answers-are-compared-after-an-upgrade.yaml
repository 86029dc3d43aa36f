name: answers are compared after an upgrade
about: One bolt answers as the last release, and is upgraded before a paused bolt has answered.
seed: 119006471
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 1m4s372ms, do: downgrade, bolts: b2}
  - {at: 1m7s340ms, fault: lose-disk, bolt: b3, until: 1m34s878ms}
  - {at: 1m8s457ms, do: compare-answers, on: b2, source: local, id: asked}
  - {at: 1m8s809ms, fault: pause, bolt: b1, until: 1m46s}
  - {at: 1m27s301ms, do: upgrade, bolts: b2}
  - {at: 2m21s, do: repair, activate: true}
  - {at: 2m36s, do: repair, activate: true}
  - {at: 2m51s, do: repair, activate: true}
expect:
  - {finally: {answer: asked, is: [equal]}}
