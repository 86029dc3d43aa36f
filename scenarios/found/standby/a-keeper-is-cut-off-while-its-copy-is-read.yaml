name: a keeper is cut off while its copy is read
about: b2 chooses the copy of the journal of b4 at another keeper, and loses that one. It has a copy itself, and has to read it.
seed: 99205976
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 50s, do: publish, on: b4, says: to be read, dry_run: first}
  - {at: 1m23s370ms, do: reassign, on: b3, envoy: web3.b4.example.com, from: b4, to: b3}
  - {at: 1m24s147ms, fault: power-cut, bolt: b4, until: 2m11s370ms}
  - {at: 1m24s646ms, do: read-journal, on: b2, forward: true, since: 48s50ms, limit: 40, pages: 12, via: [b3, b1], dry_run: true}
  - {at: 1m26s537ms, fault: partition, groups: [[b1, b3, b4], [b2]], until: 1m44s329ms}
  - {at: 3m1s, do: repair, activate: false}
  - {at: 3m16s, do: repair, activate: false}
  - {at: 3m31s, do: repair, activate: false}
