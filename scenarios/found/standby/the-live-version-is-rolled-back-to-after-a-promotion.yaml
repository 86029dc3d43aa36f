name: the live version is rolled back to after a promotion
about: That makes a version, so that the last one of the dead primary does not win when that returns.
settle: 90s
bolts: {count: 2, tier1: 5s, checkin: 10s, each: {b1: {peers: {standby: b2, sync: none}}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 10s, do: publish, on: b1, says: good}
  - {at: 12s, do: enroll, on: b1, beside: b2, hostname: x.b1.example.com}
  - {at: 40s, fault: isolate, bolts: b1, until: 70s}
  - {at: 60s, do: publish, on: b1, says: bad}
  - {at: 65s, fault: power-cut, bolt: b1, until: 200s}
  - {at: 90s, do: promote, on: b2}
  - {at: 180s, do: rollback, on: b2, version: 1}
  - {at: 250s, do: return, on: b2, bolt: b1}
  - {at: 300s, do: doctor, on: b2}
expect:
  - finally: {envoy: x.b1.example.com, applied: good}
  - finally: {on: b2, rivals: 1}
