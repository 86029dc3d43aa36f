name: a baking machine is adopted by a bolt with another version
about: Its former bolt does not accept that version, and gets no report of the machine.

seed: 119005417
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {b2: {accept: [b1]}}}
settle: 8m
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 3m11s, do: publish-crates, on: b4, says: ports, lines: [{match: web1.b2.example.com, port: 8003, crates: [web]}, {match: web1.b4.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, leave_behind: true}
  - {at: 3m36s, fault: isolate, bolts: b2, until: 3m56s500ms}
  - {at: 3m41s, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b2.example.com, port: 8004, crates: [web]}, {match: web1.b4.example.com, port: 8004, crates: [web]}, {match: "*", port: 8004, crates: [web]}], edition: 4, plan: {waves: [{match: [web1.b2.example.com]}, rest]}, leave_behind: true}
  - {at: 3m56s, fault: power-cut, bolt: b2, until: 6m28s}
  - {at: 5m28s, do: takeover, on: b3, bolt: b2}
  - {at: 5m41s785ms, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b2.example.com, port: 8005, crates: [web]}, {match: web1.b4.example.com, port: 8005, crates: [web]}, {match: "*", port: 8005, crates: [web]}], edition: 5, plan: {waves: [{match: [web1.b2.example.com]}, rest]}, leave_behind: true}
  - {at: 7m8s, do: rollout-status, on: b1}
  - {at: 7m13s, do: repair, activate: false}
  - {at: 7m28s, do: repair, activate: false}
  - {at: 7m43s, do: repair, activate: false}
