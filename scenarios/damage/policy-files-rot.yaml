name: the stored files of a policy rot
about: A damaged file is never served. The bolt fetches it again from a peer, and a new machine gets the policy.
settle: 2m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 8s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 15s, do: publish-crates, on: b1, says: one, lines: [{match: "*", crates: [assets]}]}
  - {at: 30s, fault: disk-rot, bolt: b2, in: files, records: 100}
  - {at: 35s, do: enroll, on: b2, hostname: late.b2.example.com}
expect:
  - {finally: {envoy: late.b2.example.com, status: converged}}
  - {finally: {that: one policy everywhere}}
