name: a dead pair alone knew of a removal
about: A third bolt adopts the removed machine.
settle: 2m
bolts: {count: 4, tier1: 5s, checkin: 5s, each: {b3: {peers: {standby: b4}}}}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 20s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 38s, fault: agent-crash, envoys: "*", until: 90s}
  - {at: 40s, fault: partition, groups: [[b1, b2], [b3, b4]], until: 55s}
  - {at: 42s, do: take-out, on: b3, envoy: web1.b3.example.com}
  - {at: 50s, fault: power-cut, bolt: b3}
  - {at: 50s, fault: power-cut, bolt: b4}
  - {at: 70s, do: takeover, on: b1, bolt: b4}
  - {at: 75s, do: takeover, on: b1, bolt: b3}
