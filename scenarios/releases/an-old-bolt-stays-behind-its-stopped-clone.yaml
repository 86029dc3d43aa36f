name: an old bolt stays behind its stopped clone
about: The earlier release waits 20 intervals before it raises its incarnation above that of the clone.
seed: 110001070
network: {latency: 1ms..20ms}
bolts: {count: 3, tier1: 10s, tier2: 10s, checkin: 10s, each: {b1: {release: ab8d57b0}, b2: {release: ab8d57b0}, b3: {release: ab8d57b0}}}
settle: 3m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 31s, do: enrol, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 1m1s925ms, do: enrol, on: b3, envoys: 3, hostname: "at61925-{n}.b2.example.com"}
  - {at: 2m27s75ms, do: take-out, on: b1, envoy: web2.b2.example.com}
  - {at: 3m8s66ms, do: take-out, on: b1, envoy: at61925-3.b2.example.com}
  - {at: 3m20s129ms, do: publish-crates, on: b2, says: at 3m20s129ms, lines: [{match: web2.*, crates: [base, web, assets], port: 81}, {match: "*", crates: [tools, accounts]}], without: [], edition: 1, stacks: forced}
  - {at: 3m21s629ms, fault: keep-image, bolt: b2, as: folder-b2-200129}
  - {at: 3m23s129ms, do: publish-crates, on: b2, says: at 3m20s129ms lost, lines: [{match: web2.*, crates: [base, web, assets], port: 81}, {match: "*", crates: [tools, accounts]}], without: [], edition: 1, stacks: checked}
  - {at: 3m24s629ms, fault: old-image, bolt: b2, image: folder-b2-200129}
  - {at: 3m26s129ms, do: publish-crates, on: b2, says: at 3m20s129ms edited, lines: [{match: web2.*, crates: [base, web, assets], port: 81}, {match: "*", crates: [tools, accounts]}], without: [], edition: 1, stacks: checked}
  - {at: 4m13s791ms, fault: power-cut, bolt: b2, until: 4m52s}
  - {at: 4m21s254ms, fault: clone, bolt: b1, as: clone-261254}
  - {at: 4m22s27ms, do: pin, on: b3, hostname: web1.b2.example.com, to: b1}
  - {at: 4m27s109ms, fault: flapping, groups: [[b1], [b2, b3]], every: 4s, until: 4m52s}
  - {at: 4m52s, do: takeover, on: b1, bolt: b2}
  - {at: 4m52s, fault: power-cut, bolt: clone-261254}
  - {at: 4m52s1ms, fault: power-cut, bolt: clone-261254}
  - {at: 5m22s, do: return, on: b2, bolt: b2}
  - {at: 5m27s, do: repair, activate: true}
  - {at: 5m42s, do: repair, activate: true}
  - {at: 5m57s, do: repair, activate: true}
expect:
  - {finally: {that: everyone sees everyone fresh}}
