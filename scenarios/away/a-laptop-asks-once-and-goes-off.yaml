name: a laptop asks once and goes off
about: It hears of its hand-over, cannot reach the target, and is shut down. The drain ends all the same.
bolts: {count: 3}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 20s, do: enroll, on: b3, hostname: "lap.b3.example.com", site: home}
  - {at: 590s, fault: partition, groups: [[home], [b2]], until: 620s}
  - {at: 10m, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 10m1s, do: switch-off-drained, on: b1, bolt: b3, until: 30m}
  - {at: 615s, fault: agent-crash, envoys: lap.b3.example.com, until: 35m}
expect:
  - {at: 29m, expect: {bolt: b3, up: false}}
