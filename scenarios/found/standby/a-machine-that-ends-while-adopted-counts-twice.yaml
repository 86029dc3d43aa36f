name: a machine that ends while it is adopted counts at both bolts
about: The standby adopts an ephemeral machine, which ends before it gives its receipt. The returned primary has it too, so it takes a place at each.
seed: 409
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}, b2: {standalone: false}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 2, dry_run: first}
  - {at: 12s, do: make-token, on: b1, as: batch, hostnames: "web-{id}.batch.b1.example.com", uses: 100, dry_run: first}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 2, hostname: "{id}"}
  - {at: 50s, fault: machines-retire, until: 2m38s, rate: 1/2m30s, after: 5s}
  - {at: 59s500ms, do: make-token, on: b1, as: behind-60000, hostnames: "*", uses: 3}
  - {at: 1m, fault: crash, bolt: b2, until: 1m10s105ms}
  - {at: 1m10s5ms, fault: crash, bolt: b1, until: 1m32s274ms}
  - {at: 1m14s204ms, do: promote, on: b2}
  - {at: 1m36s235ms, do: return, on: b1, bolt: b1, dry_run: first}
expect:
  - {at: 19s, expect: {noted: joined}}
