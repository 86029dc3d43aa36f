name: a bolt joins after twins were seen
about: A bolt that had no stream while two machines used one key is not told of them.
seed: 3247
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 1s, do: invite, on: b1, as: for-b4}
  - {at: 2s, do: join, bolt: b4, with: for-b4, retry: 1s}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 1m54s624ms, fault: wipe, bolt: b4}
  - {at: 2m38s812ms, fault: agent-clone, envoys: web2.b3.example.com, until: 2m53s482ms}
  - {at: 2m54s95ms, do: join, bolt: b4, with: for-b4, via: b1, retry: 5s}
  - {at: 4m, do: join, bolt: b4, with: for-b4, via: b1, retry: 5s}
  - {at: 4m25s, do: repair, activate: true}
  - {at: 4m40s, do: repair, activate: true}
  - {at: 4m55s, do: repair, activate: true}
