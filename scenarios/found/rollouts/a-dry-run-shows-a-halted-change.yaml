name: a dry run shows a halted change
about: The preview names what a folder has of a halted version, and the publish is refused for it.
seed: 111000111
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, each: {b1: {standalone: true}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 56s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: db*, crates: [assets, db, accounts, tools, web, base]}, {match: web2.b1.example.com, crates: [tools, accounts, db, assets]}, {match: "*", crates: [base, accounts, db, assets]}], without: [], edition: 0, stacks: checked, dry_run: first}
  - {at: 56s39ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b1.example.com, port: 8002, crates: [web]}, {match: web2.b1.example.com, port: 8002, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 10%}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 8s, envoys: web1.*}, dry_run: first}
  - {at: 2m44s332ms, do: publish-crates, on: b1, says: at 2m44s329ms, lines: [{match: "*", crates: [base, tools, accounts, db], port: 81}], without: [], edition: 1, stacks: checked, dry_run: first}
  - {at: 3m20s, do: repair, activate: false}
  - {at: 3m35s, do: repair, activate: false}
  - {at: 3m50s, do: repair, activate: false}
