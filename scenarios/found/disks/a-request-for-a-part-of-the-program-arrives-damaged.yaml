name: a request for a part of the program arrives damaged
about: The bolt has the agent ask again, which is no refusal of its upgrade.

seed: 127000116
catches: descending-cursor-ties-ascend
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 20s, each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 45s, do: install-servers, bolts: [b1, b2, b3], version: 0.10.0}
  - {at: 50s, do: install-agents, envoys: "*", version: 0.2.0}
  - {at: 1m10ms, fault: stream-corrupt, where: memory, share: 5%, until: 1m34s936ms}
  - {at: 1m29s857ms, do: upgrade, on: b1, envoys: "*", bolt: b3, signed: for another program}
  - {at: 2m42s61ms, do: list-upgrades, on: b1, bolt: b1}
  - {at: 3m32s566ms, do: list-upgrades, on: b3, bolt: b2}
  - {at: 3m37s566ms, do: repair, activate: false}
  - {at: 3m52s566ms, do: repair, activate: false}
  - {at: 4m7s566ms, do: repair, activate: false}
