name: a removal counts a machine on its way
about: The machine was handed over to the bolt that is removed, and has not checked in there.
seed: 53
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 20s, each: {}}
settle: 3m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m, do: reassign, on: b1, envoy: web2.b3.example.com, from: b3, to: b1}
  - {at: 1m47s851ms, fault: agent-crash-loop, envoys: "*", every: 4s, until: 3m2s}
  - {at: 1m49s83ms, do: reassign, on: b3, envoy: web2.b3.example.com, from: b1, to: b4}
  - {at: 2m35s539ms, do: pin, on: b4, hostname: before155839.example.org, to: b4}
  - {at: 2m35s839ms, do: mark, bolt: b4, as: b4-until-155839}
  - {at: 2m38s455ms, do: remove, on: b3, bolt: b4, cut: b4-until-155839, dry_run: first}
  - {at: 3m37s, do: repair, activate: true}
  - {at: 3m52s, do: repair, activate: true}
  - {at: 4m7s, do: repair, activate: true}
