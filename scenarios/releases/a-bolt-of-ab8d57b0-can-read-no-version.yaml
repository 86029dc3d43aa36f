name: a bolt of ab8d57b0 can read no version
about: The only version has a plan, so the bolt that was left behind ends without a policy.
seed: 99100009
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 5s, each: {b2: {release: ab8d57b0}}}
settle: 2m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 32s, do: enrol, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 57s964ms, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b3.example.com, port: 8001, crates: [web]}, {match: web1.b2.example.com, port: 8000, crates: [web]}, {match: web1.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, plan: {waves: [{canaries: 1}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8001;, after: 30s, envoys: web1.*}, leave_behind: true, dry_run: first}
  - {at: 3m5s, do: repair, activate: true}
  - {at: 3m20s, do: repair, activate: true}
  - {at: 3m35s, do: repair, activate: true}
expect:
  - {finally: {version: 1}}
  - {always: {on: b2, gives: none}, from: 1m}
