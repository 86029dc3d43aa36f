name: a bolt without a policy ends no guard
about: A bolt has lost its disk and serves machines before it has a policy again. Their guards go on, and later undo the version.
catches: bolt-without-a-policy-ends-a-guard
seed: 99205037
network: {between: 40ms..150ms}
bolts: {count: 6, tier1: 2s, tier2: 10s, checkin: 5s, each: {b1: {segment: far}, b2: {segment: far}, b3: {segment: far}, b4: {segment: far}}}
settle: 2m6s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 29s698ms, do: pin, on: b2, hostname: before29998.example.org, to: b2}
  - {at: 29s998ms, fault: keep-image, bolt: b2, as: thief-90641}
  - {at: 29s998ms, do: mark, bolt: b2, as: thief-90641}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 1, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 2, hostname: "web{n}.b4.example.com"}
  - {at: 36s, do: publish-crates, on: b3, says: ports, lines: [{match: web1.b5.example.com, port: 8001, crates: [web]}, {match: web3.b3.example.com, port: 8001, crates: [web]}, {match: web1.b3.example.com, port: 8001, crates: [web]}, {match: "*", port: 8001, crates: [web]}], edition: 1, dry_run: first}
  - {at: 38s, fault: agent-crash, envoys: web1.b2.example.com, until: 1m6s542ms}
  - {at: 46s987ms, fault: keep-image, bolt: b1, as: backup-b1-84187}
  - {at: 55s671ms, do: publish-crates, on: b2, says: ports, lines: [{match: web1.b5.example.com, port: 8001, crates: [web]}, {match: web3.b3.example.com, port: 8002, crates: [web]}, {match: web1.b3.example.com, port: 8001, crates: [web]}, {match: "*", port: 8002, crates: [web]}], edition: 2, plan: {waves: [{canaries: 1}, {match: [web2.*]}, rest]}, harm: {does: fails, resource: file /etc/site.conf, contains: listen 8002;, after: 30s, envoys: "*"}}
  - {at: 1m, fault: agent-crash, envoys: "*.b3.example.com", until: 1m14s473ms}
  - {at: 1m1s843ms, do: rollout-skip, on: b5, bolt: b3}
  - {at: 1m1s846ms, do: rollout-status, on: b2}
  - {at: 1m2s136ms, fault: agent-crash-at-write, envoys: "*", until: 1m32s687ms, number: 3, moment: after}
  - {at: 1m23s537ms, do: rollout-skip, on: b1, bolt: b4}
  - {at: 1m23s737ms, do: rollout-status, on: b5, dry_run: first}
  - {at: 1m24s187ms, fault: old-image, bolt: b1, image: backup-b1-84187}
  - {at: 1m30s149ms, fault: lose-disk, bolt: b4, until: 2m1s137ms}
  - {at: 1m30s304ms, fault: agent-crash, envoys: web1.b4.example.com, until: 1m33s778ms}
  - {at: 1m30s316ms, do: try-version, envoys: "*", version: 6}
  - {at: 1m30s641ms, fault: thief, bolt: b2, image: thief-90641, as: thief-90641}
  - {at: 1m30s702ms, fault: crash, bolt: b3, until: 1m39s202ms}
  - {at: 1m30s702ms, fault: crash, bolt: b5, until: 2m49s641ms}
  - {at: 1m30s852ms, fault: crash-at-effect, bolt: b1, number: 116, until: 2m36s417ms}
  - {at: 1m32s920ms, do: pin, on: thief-90641, hostname: web1.b1.example.com, to: b2}
  - {at: 1m38s702ms, do: takeover, on: b4, bolt: b3}
  - {at: 1m46s292ms, fault: stop, bolt: b2}
  - {at: 1m46s292ms, do: remove, on: b3, bolt: b2, recovery: true, cut: thief-90641}
  - {at: 1m49s641ms, do: takeover, on: b4, bolt: b5}
  - {at: 2m4s291ms, do: repair}
  - {at: 5m46s1ms, fault: power-cut, bolt: thief-90641}
  - {at: 6m11s, do: tend-rollout, on: b3, halted: resume}
  - {at: 6m16s, do: remove, on: b3, bolt: b2, recovery: true, cut: thief-90641}
  - {at: 6m36s, do: tend-rollout, on: b3, halted: resume}
  - {at: 7m1s, do: tend-rollout, on: b3, halted: resume, dry_run: first}
  - {at: 7m6s, do: repair, activate: false}
  - {at: 7m21s, do: repair, activate: false}
  - {at: 7m36s, do: repair, activate: false}
