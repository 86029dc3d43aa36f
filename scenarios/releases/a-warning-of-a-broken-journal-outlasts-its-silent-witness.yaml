name: a warning of a broken journal outlasts its silent witness
about: >-
  The only witness of the break cannot be asked, so a verification finds the journal intact and leaves the warning.
seed: 140000470
bolts: {count: 4, tier1: 2s, tier2: 300s, checkin: 4s, multicast: false, each: {b1: {drift: -50}, b2: {drift: 10000, release: ab8d57b0}, b3: {clock: 40000ms}, b4: {clock: 600000ms}}}
settle: 2m2s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enrol, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 59s, do: make-token, on: b1, as: t7x60000, hostnames: t7x60000-*, uses: 1}
  - {at: 1m, do: backup, bolt: b1, as: t7x60000}
  - {at: 1m, fault: crash, bolt: b2, until: 1m1s}
  - {at: 1m, do: tamper-journal, bolt: b2, how: forge, entry: 0}
  - {at: 1m100ms, do: rename-with, enrollment_token: t7x60000, envoys: web2.b2.example.com, hostname: t7x60000-renamed.b1.example.com}
  - {at: 1m5s535ms, do: make-token, on: b2, as: t8x66535, hostnames: t8x66535-*, uses: 3, ttl: 1d}
  - {at: 1m6s535ms, do: enrol-with, enrollment_token: t8x66535, hostname: "t8x66535-9-{n}.b4.example.com", envoys: 4}
  - {at: 1m7s820ms, do: pin, on: b3, hostname: before68120.example.org, to: b3, dry_run: first}
  - {at: 1m8s120ms, fault: keep-image, bolt: b3, as: thief-95742}
  - {at: 1m8s120ms, do: mark, bolt: b3, as: thief-95742}
  - {at: 1m9s743ms, do: enrol-with, enrollment_token: t8x66535, hostname: "t8x66535-10-{n}.b1.example.com", envoys: 2, via: b1}
  - {at: 1m16s899ms, fault: restart, bolt: b1}
  - {at: 1m16s899ms, fault: restart, bolt: b3}
  - {at: 1m16s899ms, fault: restart, bolt: b4}
  - {at: 1m19s, do: restore, bolt: b1, backup: t7x60000, keep_config: true}
  - {at: 1m19s899ms, do: verify-journals, on: b1}
  - {at: 1m22s, do: enrol-with, enrollment_token: t7x60000, hostname: t7x60000-late.b1.example.com}
  - {at: 1m35s742ms, fault: thief, bolt: b3, image: thief-95742, as: thief-95742}
  - {at: 1m38s801ms, do: pin, on: thief-95742, hostname: web1.b1.example.com, to: b3}
  - {at: 1m50s742ms, fault: stop, bolt: b3}
  - {at: 1m50s742ms, do: remove, on: b1, bolt: b3, recovery: true, dry_run: first}
  - {at: 2m49s421ms, fault: isolate, bolts: b4, until: 2m53s421ms}
  - {at: 2m49s521ms, do: enrol, on: b4, hostname: stranger169421.b4.example.com, dry_run: first}
  - {at: 2m49s852ms, do: enrol-with, enrollment_token: t8x66535, hostname: "t8x66535-11-{n}.b1.example.com", envoys: 2}
  - {at: 2m52s421ms, fault: power-cut, bolt: b4}
  - {at: 2m54s421ms, do: remove, on: b1, bolt: b4, recovery: true}
  - {at: 2m58s304ms, fault: lose-disk, bolt: b2, until: 3m3s320ms}
  - {at: 3m48ms, do: upgrade, bolts: b1, takes: 20s940ms}
  - {at: 3m11s155ms, do: repair}
  - {at: 3m18s421ms, do: admit-envoy, on: b1, envoy: stranger169421.b4.example.com}
  - {at: 3m28s1ms, fault: power-cut, bolt: thief-95742}
  - {at: 3m34s421ms, do: admit-envoy, on: b2, envoy: stranger169421.b4.example.com}
  - {at: 3m58s, do: remove, on: b1, bolt: b3, recovery: true}
  - {at: 3m58s, do: remove, on: b1, bolt: b4, recovery: true}
  - {at: 4m3s, do: repair, activate: false}
  - {at: 4m18s, do: repair, activate: false}
  - {at: 4m33s, do: repair, activate: false}
expect:
  - {finally: {on: b1, check: journal of b2, is: warning}}
