name: an unacknowledged run is reported after a move and back
about: The trend counts it twice, as after any other move.
seed: 127006194
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 4, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 5, hostname: "web{n}.b2.example.com"}
  - {at: 50s, do: publish, on: b1, says: to be read}
  - {at: 1m506ms, do: publish, on: b1, says: bad at 1m506ms, harm: {does: cuts-off, after: 0s, envoys: "*"}}
  - {at: 1m1s37ms, fault: power-cut, bolt: b2, until: 1m6s359ms}
  - {at: 1m10s739ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 2m34s742ms}
  - {at: 1m29s533ms, do: reassign, on: b2, envoy: web1.b2.example.com, from: b2, to: b1}
  - {at: 1m29s733ms, do: reassign, on: b1, envoy: web1.b2.example.com, from: b1, to: b2}
  - {at: 2m13s87ms, do: edit, envoys: "*"}
  - {at: 3m49s, do: repair, activate: false}
  - {at: 4m4s, do: repair, activate: false}
  - {at: 4m19s, do: repair, activate: false}
