name: a freeze at a bolt that is cut off wins over a publish
about: The frozen machines keep their version after the split has healed, and their drift is repaired. A new one among them gets nothing that is newer than the freeze.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 50s, fault: isolate, bolts: b3, until: 100s}
  - {at: 60s, do: freeze, on: b3, pattern: "*.b3.example.com", id: frozen}
  - {at: 60s, do: publish, on: b1, says: new}
  - {at: 150s, do: enroll, on: [b3], envoys: 1, hostname: "late{n}.{name}.example.com"}
  - {at: 3m, do: edit, envoys: "web1.b3.example.com"}
  - {at: 4m, do: unfreeze, on: b2}
expect:
  - {at: 235s, expect: {envoys: "*.b1.example.com", version: new}}
  - {at: 235s, expect: {envoys: "web*.b3.example.com", version: old}}
  - {at: 235s, expect: {version: new, exactly: 4}}
  - {at: 235s, expect: {on: b1, check: freeze, is: warning}}
  - {finally: {version: new}}
  - {finally: {on: b3, check: freeze, is: ok}}
