name: a heal undoes no rollback
about: b1 rolls back, and b2 confirms that. b3 is cut off and publishes more. Each side keeps its own until a rollback over both.
rules: [PO-150]
bolts: {count: 3, tier1: 5s, checkin: 10s}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: publish, on: b1, says: good}
  - {at: 25s, do: enroll, on: [b1, b2, b3], envoys: 3, hostname: "web{n}.{name}.example.com"}
  - {at: 50s, do: publish, on: b1, says: bad}
  - {at: 80s, fault: partition, groups: [[b1, b2], [b3]], until: 160s}
  - {at: 110s, do: rollback, on: b1, version: 1}
  - {at: 111s, do: publish, on: b3, says: bad-3}
  - {at: 112s, do: publish, on: b3, says: bad-4}
  - {at: 113s, do: publish, on: b3, says: bad-5}
  - {at: 220s, fault: crash, bolt: b2, until: 230s}
  - {at: 240s, do: reassign, on: b1, envoy: web2.b1.example.com, from: b1, to: b3}
  - {at: 300s, do: rollback, on: b2, version: 1}
expect:
  - {at: 159s, expect: {envoy: web1.b2.example.com, applied: good}}
  - {at: 210s, expect: {on: b3, check: policy conflict, is: failed}}
  - {at: 299s, expect: {on: b1, gives: bad-5}}
  - {at: 299s, expect: {envoy: web1.b1.example.com, applied: good}}
  - {at: 299s, expect: {envoy: web2.b1.example.com, applied: good}}
  - {at: 299s, expect: {envoy: web1.b2.example.com, applied: good}}
  - {at: 299s, expect: {envoy: web1.b3.example.com, applied: bad-5}}
  - {finally: {envoy: web1.b3.example.com, applied: good}}
  - {finally: {on: b1, rivals: 0}}
