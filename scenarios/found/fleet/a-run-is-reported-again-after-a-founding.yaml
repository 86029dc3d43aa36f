name: a run is reported again after a founding
about: The agents crash before they note an acknowledgement, and come back when their server has founded a spanner.
seed: 107005281
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 5, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 1m57s238ms, fault: agent-crash-at-write, envoys: "*", until: 3m15s118ms, number: 2, moment: before}
  - {at: 2m1s175ms, do: publish, on: b1, says: at 2m1s175ms}
  - {at: 3m13s322ms, do: grow, bolt: b1}
  - {at: 3m13s822ms, do: found, on: b1}
  - {at: 4m27s, do: repair, activate: false}
  - {at: 4m42s, do: repair, activate: false}
  - {at: 4m57s, do: repair, activate: false}
