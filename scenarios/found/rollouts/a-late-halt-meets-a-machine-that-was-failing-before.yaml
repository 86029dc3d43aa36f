name: a late halt meets a machine that was failing before
about: The bolts that had finished the rollout no longer know that the machine failed under the base.

seed: 119005391
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 8s, each: {}}
settle: 2m42s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 4m46s, do: publish, on: b3, says: for machines in trouble}
  - {at: 4m46s, fault: resource-fails, envoys: web2.b3.example.com, resource: file /srv/scenario/page}
  - {at: 4m46s, fault: agent-crash, envoys: web2.b1.example.com}
  - {at: 5m56s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8004, crates: [web]}, {match: web1.b1.example.com, port: 8004, crates: [web]}, {match: web1.b3.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web, assets]}], edition: 4, leave_behind: true}
  - {at: 6m44s, do: publish-crates, on: b1, says: ports, lines: [{match: web1.b2.example.com, port: 8005, crates: [web]}, {match: web1.b1.example.com, port: 8005, crates: [web]}, {match: web1.b3.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web, assets]}], edition: 5, plan: {waves: [{match: [web1.b2.example.com]}, rest]}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8005;, after: 8s, envoys: web1.b2.example.com}, leave_behind: true}
  - {at: 6m59s942ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b2.example.com, port: 8005, crates: [web]}, {match: web1.b1.example.com, port: 8006, crates: [web]}, {match: web1.b3.example.com, port: 8006, crates: [web]}, {match: "*", port: 8006, crates: [web, assets]}], edition: 6, plan: {waves: [{match: [web1.b2.example.com]}, rest]}, leave_behind: true}
  - {at: 8m3s942ms, do: rollout-status, on: b3}
  - {at: 8m3s942ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8007, crates: [web]}, {match: web1.b1.example.com, port: 8007, crates: [web]}, {match: web1.b3.example.com, port: 8007, crates: [web]}, {match: "*", port: 8007, crates: [web, assets]}], edition: 7, leave_behind: true, now: true}
  - {at: 8m19s942ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8008, crates: [web]}, {match: web1.b1.example.com, port: 8008, crates: [web]}, {match: web1.b3.example.com, port: 8008, crates: [web]}, {match: "*", port: 8008, crates: [web, assets]}], edition: 8, plan: {waves: [{match: [web1.b3.example.com]}, {share: 50%}, rest]}, now: true, leave_behind: true}
  - {at: 8m51s942ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8008, crates: [web]}, {match: web1.b1.example.com, port: 8008, crates: [web]}, {match: web1.b3.example.com, port: 8009, crates: [web]}, {match: "*", port: 8008, crates: [web, assets]}], edition: 9, plan: {waves: [rest]}, leave_behind: true}
  - {at: 9m7s942ms, fault: partition, groups: [[b1], [b2, b3]], until: 10m2s144ms}
  - {at: 9m15s599ms, do: rollout-halt, on: b1}
  - {at: 11m6s144ms, do: rollout-status, on: b3}
  - {at: 11m11s144ms, do: repair, activate: false}
  - {at: 11m26s144ms, do: repair, activate: false}
  - {at: 11m41s144ms, do: repair, activate: false}
