name: an old bolt sends a removed machine on to the standby
about: The machine gets a higher placement from a bolt that has not heard of its removal. The standby refuses it, as it should.
seed: 116000097
bolts: {count: 3, tier1: 5s, tier2: 1m, checkin: 20s, each: {b1: {release: ab8d57b0, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {release: ab8d57b0, standalone: false}, b3: {release: ab8d57b0}}}
settle: 3m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enrol, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 1m19ms, do: take-out, on: b2, envoy: db1.b1.example.com}
  - {at: 1m3s425ms, fault: crash, bolt: b1, until: 1m12s340ms}
  - {at: 1m7s578ms, do: promote, on: b2}
  - {at: 2m55s, do: return, on: b1, bolt: b1}
  - {at: 3m5s, do: repair, activate: true}
  - {at: 3m20s, do: repair, activate: true}
  - {at: 3m35s, do: repair, activate: true}
expect:
  - {finally: {envoy: db1.b1.example.com, refused: [ENVOY_REMOVED]}}
