name: an old catalog returns after a version without a line
about: That is a new version and no abort, so nothing is removed.
seed: 112000426
network: {between: 40ms..150ms}
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {b1: {segment: far}}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 36s, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true}
  - {at: 40s, do: publish-crates, on: b1, says: at 40s, lines: [{match: db*, crates: []}], without: [directory /opt/base, package curl, symlink /opt/now], edition: 4}
  - {at: 44s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: db*, crates: []}], without: [directory /opt/base, package curl, symlink /opt/now], edition: 1}
  - {at: 48s, do: publish-crates, on: b1, says: at 40s worse, lines: [{match: db*, crates: []}], without: [directory /opt/base, package curl, symlink /opt/now], edition: 4}
  - {at: 1m, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web2.b1.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, plan: {waves: [{share: 45%, bake: 16s}, {match: [web1.*], bake: 24s}, rest], bake: 32s}, confirm: 300ms, leave_behind: true}
  - {at: 1m25s193ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b2.example.com, port: 8001, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, leave_behind: true, now: true}
  - {at: 3m34s, do: repair, activate: false}
  - {at: 3m49s, do: repair, activate: false}
  - {at: 4m4s, do: repair, activate: false}
