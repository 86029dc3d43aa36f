name: cloned agents
about: >-
  Machines with an agent are copied, key and disk, and both of each pair check in. An envoy is its key: it is counted once and
  served by one bolt, also when one of the pair is told to go elsewhere and the other hears of it later.
rules: [PL-3, PL-7]
bolts: {count: 2, tier1: 5s, checkin: 10s, license_mode: aggregate, nodes: 100}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 6, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-clone, envoys: "web[123].b1.example.com"}
  - {at: 120s, do: reassign, on: b2, envoy: web1.b1.example.com, from: b1, to: b2, id: moved}
  - {at: 200s, fault: agent-clone, envoys: web4.b1.example.com, until: 260s}
expect:
  - finally: {answer: moved, is: [reassigned]}
  - finally: {envoy: web1.b1.example.com, served_by: b2}
  - finally: {on: b1, serves: 5}
  - finally: {on: b1, counted: 6}
  - finally: {on: b2, counted: 6}
settle: 5m
