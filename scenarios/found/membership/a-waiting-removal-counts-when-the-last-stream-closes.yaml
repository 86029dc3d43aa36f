name: a waiting removal counts when the last stream closes
about: b2 holds its own removal, and lacks a row before it. Once it is cut off, its status and its answers have to agree that it is out.
seed: 99203927
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 36s711ms, fault: keep-image, bolt: b1, as: b1-at-64083}
  - {at: 59s791ms, do: pin, on: b3, hostname: before60091.example.org, to: b3, dry_run: first}
  - {at: 1m, fault: delay, by: 200ms..2s, to: b2, until: 2m11s71ms}
  - {at: 1m91ms, do: mark, bolt: b3, as: b3-until-60091}
  - {at: 1m843ms, do: pin, on: b3, hostname: web1.b1.example.com, to: b1}
  - {at: 1m977ms, do: remove, on: b3, bolt: b2, dry_run: first}
  - {at: 1m4s83ms, fault: old-image, bolt: b1, image: b1-at-64083}
  - {at: 1m9s338ms, fault: partition, groups: [[b2], [b1, b3, b4]], until: 3m21s}
  - {at: 1m15s293ms, do: claim, bolt: b2, patterns: ["a[a-z0-9]a[.-]1[0.]east.net", db9*, "a-2[0.]w[xe-]s[xt-].net", web-1.*ast.o*, "*.b2.example.com"], dry_run: first}
  - {at: 4m56s, do: repair, activate: true}
  - {at: 5m11s, do: repair, activate: true}
  - {at: 5m26s, do: repair, activate: true}
