name: a twin of the live version knew its rival
about: A paused bolt publishes under an old number what another has published over the rival. Nothing was displaced, so no bolt warns.
seed: 51626
network: {latency: 10ms..60ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 1m, do: publish-crates, on: b2, says: at 1m, lines: [{match: web2.*, crates: [assets]}], without: [file /etc/db.tuning, package curl, command init], edition: 36, dry_run: first}
  - {at: 4m35s, fault: pause, bolt: b2, until: 6m35s}
  - {at: 4m35s, do: publish, on: b3, says: for machines in trouble}
  - {at: 4m36s, do: publish, on: b3, says: twice}
  - {at: 4m36s, do: publish, on: b2, says: twice, dry_run: first}
  - {at: 4m37s, do: invite, on: b2, as: in-trouble, dry_run: first}
