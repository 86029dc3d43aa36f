name: an agent that knows none of the members that are left
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 87008756
catches: drain-strays-from-named-target
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 3, hostname: "web{n}.b5.example.com"}
  - {at: 1m, do: drain, on: b4, bolt: b2}
  - {at: 1m994ms, fault: isolate, bolts: b5, until: 2m28s435ms}
  - {at: 1m21s994ms, do: enroll, on: b4, envoys: 1, hostname: "at81994-{n}.b3.example.com"}
  - {at: 1m30s233ms, do: takeover, on: b3, bolt: b5}
  - {at: 1m31s994ms, do: remove, on: b3, bolt: b1}
  - {at: 1m32s920ms, fault: crash-at-effect, bolt: b3, number: 38, until: 1m48s124ms}
  - {at: 1m32s920ms, do: reassign, on: b4, envoy: web1.b1.example.com, from: b1, to: b3}
  - {at: 1m42s920ms, fault: partition, groups: [[b1, b4, b6], [b2, b3, b5]], until: 2m28s324ms}
  - {at: 1m55s920ms, do: remove, on: b5, bolt: b3}
  - {at: 2m27s238ms, fault: agent-keep-image, envoys: "*.b4.example.com", as: agents-at-161920}
  - {at: 2m30s417ms, fault: power-cut, bolt: b3}
  - {at: 2m41s920ms, fault: agent-old-image, envoys: "*.b4.example.com", copy: agents-at-161920}
  - {at: 2m53s707ms, do: leave, bolt: b2}
  - {at: 3m46s920ms, do: enroll, on: b5, envoys: 2, hostname: "at226920-{n}.b4.example.com"}
  - {at: 3m48s389ms, fault: isolate, bolts: b4, until: 4m30s202ms}
  - {at: 3m51s683ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 5m3s}
  - {at: 4m6s683ms, fault: stop, bolt: b4, until: 4m25s591ms}
  - {at: 4m11s160ms, do: drain, on: b5, bolt: b5, rate: 50, to: b5}
  - {at: 4m25s160ms, do: admit, bolts: b6, by: b5}
  - {at: 4m26s154ms, fault: power-cut, bolt: b5, until: 5m3s}
  - {at: 4m36s154ms, do: drain, on: b4, bolt: b5, rate: 1}
  - {at: 4m36s702ms, do: drain, on: b4, bolt: b6, rate: 1, to: b4}
  - {at: 4m36s820ms, do: push, on: b6, envoys: "*"}
  - {at: 4m37s619ms, do: remove, on: b5, bolt: b4}
  - {at: 4m38s585ms, do: compare-answers, on: b6, source: local}
  - {at: 4m39s461ms, fault: partition, groups: [[b3, b6], [b1, b2, b4, b5]], until: 5m3s}
  - {at: 4m40s485ms, do: enroll, on: b6, envoys: 1, hostname: "at280485-{n}.b6.example.com"}
  - {at: 4m49s627ms, fault: stop, bolt: b4}
  - {at: 5m3s, do: takeover, on: b6, bolt: b5}
  - {at: 5m33s, do: leave, bolt: b2}
  - {at: 5m33s, do: return, on: b5, bolt: b5}
  - {at: 5m33s, do: remove, on: b5, bolt: b1, recovery: true}
  - {at: 5m33s, do: remove, on: b5, bolt: b3, recovery: true}
  - {at: 5m33s, do: return, on: b5, bolt: b5}
  - {at: 5m33s, do: remove, on: b5, bolt: b4, recovery: true}
