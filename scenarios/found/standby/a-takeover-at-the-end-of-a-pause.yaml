name: a takeover is ordered at the end of a pause
about: The status of the paused bolt still shows a stream to the target, which has long been closed.
seed: 34427
bolts: {count: 3, tier1: 5s, tier2: 30s, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m38s450ms, fault: pause, bolt: b3, until: 1m54s}
  - {at: 1m38s458ms, fault: power-cut, bolt: b1, until: 1m54s}
  - {at: 1m54s, do: takeover, on: b3, bolt: b1}
  - {at: 2m24s, do: return, on: b1, bolt: b1}
  - {at: 2m29s, do: repair, activate: true}
  - {at: 2m44s, do: repair, activate: true}
  - {at: 2m59s, do: repair, activate: true}
