name: services stopped by hand bring the next version first
about: >-
  A machine that had to start a service twice counts as harmed, whatever stopped the service.
seed: 147006034
bolts: {count: 4, tier1: 5s, tier2: 1m, checkin: 5s, each: {}}
settle: 2m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 58s367ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b4.example.com, port: 8002, crates: [web]}, {match: web3.b4.example.com, port: 8002, crates: [web]}, {match: web2.b1.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {share: 25%}, {share: 50%}, rest], tolerate: 1}, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8002;, after: 30s, envoys: "*"}, leave_behind: true, dry_run: first}
  - {at: 2m3s483ms, do: edit, envoys: "*"}
  - {at: 2m5s883ms, do: edit, envoys: "*"}
  - {at: 2m28s588ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b4.example.com, port: 8003, crates: [web]}, {match: web3.b4.example.com, port: 8003, crates: [web]}, {match: web2.b1.example.com, port: 8003, crates: [web]}, {match: "*", port: 8003, crates: [web]}], edition: 3, staged: true, harm: {does: cuts-off, resource: file /etc/site.conf, contains: listen 8003;, after: 0s, envoys: "*.b1.*"}, leave_behind: true}
  - {at: 3m51s, do: repair, activate: false}
  - {at: 4m6s, do: repair, activate: false}
  - {at: 4m21s, do: repair, activate: false}
