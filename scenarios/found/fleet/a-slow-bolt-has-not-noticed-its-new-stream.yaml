name: a slow bolt has not noticed its new stream
about: The peer sees the stream as open long before the slow bolt does, which only then can report its hanging disk.
seed: 117001235
network: {latency: 50us..100us}
catches: relayed-removal-loses-cut
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, costs: {connection: 264705us, checkin: 22058us, report: 22058us, enrollment: 22058us, adoption: 22058us, catalog: 22058us}, each: {}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 14, hostname: "crowd{n}.b1.example.com"}
  - {at: 26s23ms, fault: keep-image, bolt: b2, as: b2-at-64115}
  - {at: 59s700ms, do: pin, on: b3, hostname: before60000.example.org, to: b3}
  - {at: 1m, do: mark, bolt: b3, as: b3-until-60000}
  - {at: 1m100ms, do: pin, on: b3, hostname: web1.b5.example.com, to: b3}
  - {at: 1m515ms, fault: slow, bolt: b1, speed: 0.1%, until: 1m52s241ms}
  - {at: 1m2s7ms, fault: partition, groups: [[b2, b3], [b1, b4, b5]], until: 1m39s60ms}
  - {at: 1m2s18ms, fault: agent-restart, envoys: "*"}
  - {at: 1m2s24ms, do: take-out, on: b4, envoy: crowd9.b1.example.com}
  - {at: 1m4s115ms, fault: old-image, bolt: b2, image: b2-at-64115}
  - {at: 1m5s860ms, do: remove, on: b5, bolt: b3, cut: b3-until-60000}
  - {at: 4m2s, do: repair, activate: false}
  - {at: 4m17s, do: repair, activate: false}
  - {at: 4m32s, do: repair, activate: false}
