name: the status counts a machine once that left a silent bolt
about: A bolt hands a machine over and falls silent before its peers have copied its fleet again.
seed: 116000046
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 1m1s144ms, do: publish-crates, on: b4, says: at 1m1s144ms, lines: [{match: web2.*, crates: [assets]}], without: [file /etc/motd, directory /opt/base, cron backup], edition: 21}
  - {at: 1m1s500ms, fault: stop, bolt: b2, until: 1m2s500ms}
  - {at: 1m20s170ms, fault: crash-at-effect, bolt: b4, number: 4, until: 1m24s987ms}
  - {at: 1m20s170ms, do: reassign, on: b2, envoy: web2.b2.example.com, from: b2, to: b4, dry_run: first}
  - {at: 1m43s74ms, fault: lose-disk, bolt: b2, until: 2m}
  - {at: 2m19s207ms, do: repair}
  - {at: 2m35s, do: repair, activate: true}
  - {at: 2m50s, do: repair, activate: true}
  - {at: 3m5s, do: repair, activate: true}
expect:
  - {finally: {envoy: web2.b2.example.com, served_by: b4}}
