name: a forged policy comes with a request for facts
about: The bolt puts off facts that change too often, and asks for them again in a reply whose policy is forged. They still have to arrive.
seed: 99206425
bolts: {count: 5, tier1: 5s, tier2: 300s, checkin: 15s, each: {b4: {multicast: false, clock: -200ms}, b1: {clock: -600000ms}, b2: {clock: 600000ms}, b3: {drift: -10000}, b5: {clock: -40000ms}}}
settle: 3m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 8, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 4, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 8, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 6, hostname: "web{n}.b5.example.com"}
  - {at: 40s, do: publish, on: b3, says: before the authors}
  - {at: 1m7s546ms, do: set-facts, envoys: "*", facts: {kernel: 6.1.0-9-amd64, reboot_due: true}}
  - {at: 1m10s682ms, do: rollback, on: b3, version: "1"}
  - {at: 1m16s929ms, do: forge-policy, envoys: web4.b4.example.com, offer: list-one-short}
  - {at: 1m18s429ms, do: push, on: b5, envoys: "*"}
  - {at: 1m19s929ms, do: forge-policy, envoys: web1.b1.example.com, offer: list-one-short}
  - {at: 1m22s546ms, do: set-facts, envoys: web5.b5.example.com, facts: {release: unknown}}
  - {at: 1m59s448ms, do: rollback, on: b2, version: "1"}
  - {at: 2m4s882ms, do: all-views, on: b2}
  - {at: 2m9s337ms, do: set-facts, envoys: "*", facts: {release: "12", codename: bookworm, kernel: 6.1.0-30-amd64}}
  - {at: 2m16s457ms, do: set-authors, on: b4, keys: [anna, anna-2, bob, dan], need: 2, anew: true}
  - {at: 2m16s495ms, do: read-journal, on: b3, result: FORBIDDEN, limit: 3, pages: 12, gap: 2s}
  - {at: 2m16s497ms, do: forge-policy, envoys: "*", offer: untouched}
  - {at: 2m16s787ms, do: read-envoys, on: b1, drift: none, reachability: offline, sort: drift, source: local, limit: 1, pages: 12, via: [b3, b5]}
  - {at: 2m17s368ms, do: read-envoys, on: b2, sort: policy, descending: true, max_age: 3s, limit: 40, pages: 12}
  - {at: 2m17s997ms, do: push, on: b5, envoys: "*"}
  - {at: 2m19s497ms, do: forge-policy, envoys: web1.b3.example.com, offer: list-one-short}
  - {at: 2m20s457ms, do: reset-authors, on: b1}
  - {at: 2m20s927ms, do: show-bolt, on: b5, bolt: b1}
  - {at: 2m21s520ms, fault: resource-fails, envoys: web8.b2.example.com, until: 3m50s387ms, resource: file /srv/scenario/page}
  - {at: 2m24s337ms, do: set-facts, envoys: "*", facts: {system: ubuntu, release: "24.04", codename: noble}}
  - {at: 2m24s457ms, do: reset-authors, on: b2}
  - {at: 2m26s911ms, do: try-version, envoys: web1.b5.example.com, version: 2}
  - {at: 2m28s457ms, do: reset-authors, on: b4}
  - {at: 2m30s686ms, do: read-failures, on: b1}
  - {at: 2m32s457ms, do: reset-authors, on: b5}
  - {at: 2m36s457ms, do: pin-authors, envoys: "*"}
  - {at: 2m39s337ms, do: set-facts, envoys: "*", facts: {system: ubuntu, release: "24.04", codename: noble}}
  - {at: 2m39s619ms, do: read-failures, on: b1, dry_run: first}
  - {at: 2m43s700ms, do: show-run, on: b3, machine: web6.b2.example.com}
  - {at: 2m54s337ms, do: set-facts, envoys: "*", facts: {memory_mb: 16000, addresses: 192.0.2.77 2001:db8::1}}
  - {at: 3m9s337ms, do: set-facts, envoys: "*", facts: {release: "12", codename: bookworm, kernel: 6.1.0-30-amd64}}
  - {at: 3m24s337ms, do: set-facts, envoys: "*", facts: {system: ubuntu, release: "24.04", codename: noble}}
  - {at: 3m39s337ms, do: set-facts, envoys: "*", facts: {release: unknown}}
  - {at: 3m54s337ms, do: set-facts, envoys: "*", facts: {kernel: 6.1.0-9-amd64, reboot_due: true}}
  - {at: 3m58s958ms, do: publish-crates, on: b4, says: at 3m58s958ms, lines: [{match: db*, crates: [assets, db, accounts, web], port: 83}, {match: "*", crates: [base, web, tools, accounts, assets], port: 81}], without: [], edition: 5, stacks: checked}
  - {at: 4m20s419ms, do: doctor, on: b5}
  - {at: 4m20s468ms, do: set-authors, on: b1, keys: [anna, bob, carol, dan, erin], need: 2, old: untouched, new: untouched}
  - {at: 4m21s14ms, do: forge-policy, envoys: "*", offer: other-fleet}
  - {at: 4m25s14ms, do: push, on: b3, envoys: "*", dry_run: first}
  - {at: 4m29s14ms, do: forge-policy, envoys: "*", offer: off}
  - {at: 4m29s317ms, do: read-envoys, on: b5, policy: 3, vector: earlier, sort: last-run, offset: 10, limit: 2, pages: 12, dry_run: first}
  - {at: 4m47s51ms, do: show-run, on: b3, machine: web5.b2.example.com, digits: 64, number: 2}
  - {at: 5m59s, do: repair, activate: false}
  - {at: 6m14s, do: repair, activate: false}
  - {at: 6m29s, do: repair, activate: false}
