name: a machine is removed before it hears of its enrollment
about: Its request got no reply, and has spent the use of its token.

seed: 124000260
catches: offered-removal-not-stored
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 2m3s520ms, fault: crash-at-effect, bolt: b1, number: 7, until: 2m3s854ms}
  - {at: 2m3s523ms, do: claim, bolt: b2, patterns: ["aba0.a.[xe-]ast.o[r-z][a-g]", "*.b2.example.com"], dry_run: first}
  - {at: 2m3s537ms, do: enroll, on: b1, hostname: aba0.a.east.org, dry_run: first}
  - {at: 2m10s169ms, do: take-out, on: b1, envoy: aba0.a.east.org, dry_run: first}
  - {at: 3m7s, do: repair, activate: true}
  - {at: 3m22s, do: repair, activate: true}
  - {at: 3m37s, do: repair, activate: true}
