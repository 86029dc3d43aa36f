name: a target crashes just after an arrival
about: It has the state that came with the machine, and not yet its runs. It stores the run that the agent reports again.
catches: arrival-keeps-the-handed-state
seed: 316
network: {latency: 10ms..60ms}
bolts: {count: 3, tier1: 3s, tier2: 60s, checkin: 10s, multicast: false, forget_after: 1h, each: {b1: {standalone: false, peers: {standby: b2, sync: one, journal: 64MiB}}, b2: {standalone: false}}}
settle: 5m20s364ms
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b3.example.com", uses: 4}
  - {at: 12s, do: make-token, on: b3, as: batch, hostnames: "web-{id}.batch.b3.example.com", uses: 100}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 4, hostname: "{id}"}
  - {at: 14s, do: enroll-with, enrollment_token: batch, envoys: 2, hostname: "{id}"}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2, dry_run: first}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 40s, do: publish-crates, on: b1, says: at 40s, lines: [{match: "*", crates: [web]}], without: [directory /opt/base], edition: 0, dry_run: first}
  - {at: 44s, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: "*", crates: [web]}], without: [directory /opt/base], edition: 5}
  - {at: 56s, do: publish-crates, on: b1, says: at 40s later, lines: [{match: "*", crates: [web]}], without: [directory /opt/base], edition: 0, dry_run: first}
  - {at: 1m, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: "*", crates: [web]}], without: [directory /opt/base], edition: 5, stacks: checked, dry_run: first}
  - {at: 1m, do: enroll, on: b3, hostname: db-0.a.east.org, dry_run: first}
  - {at: 1m7s666ms, do: publish-crates, on: b1, says: at 40s bad, lines: [{match: "*", crates: [web]}], without: [directory /opt/base], edition: 5, stacks: checked, dry_run: first}
  - {at: 1m10s180ms, do: reassign, on: b2, envoy: web2.b3.example.com, from: b2, to: b1}
  - {at: 1m11s155ms, do: promote, on: b2}
  - {at: 1m11s709ms, fault: disk-slow, bolt: b2, by: 100ms, until: 1m14s709ms}
  - {at: 1m11s709ms, do: publish-crates, on: b3, says: at 1m11s709ms, lines: [{match: "*", crates: [assets]}], without: [], edition: 11}
  - {at: 1m11s730ms, do: reassign, on: b3, envoy: web1.b3.example.com, from: b3, to: b2, dry_run: first}
  - {at: 1m15s489ms, do: reassign, on: b3, envoy: db2.b1.example.com, from: b1, to: b2}
  - {at: 1m15s698ms, do: push, on: b2, envoys: "*"}
  - {at: 1m15s924ms, do: push, on: b2, envoys: "*"}
  - {at: 1m15s991ms, do: push, on: b2, envoys: "*"}
  - {at: 1m18s880ms, do: publish, on: b1, says: at 1m18s880ms on b1, dry_run: first}
  - {at: 1m19s203ms, fault: crash-at-effect, bolt: b3, number: 29, until: 1m36s636ms}
  - {at: 1m19s203ms, do: reassign, on: b3, envoy: db2.b1.example.com, from: b2, to: b3}
  - {at: 1m19s629ms, fault: crash, bolt: b2, until: 1m21s290ms}
