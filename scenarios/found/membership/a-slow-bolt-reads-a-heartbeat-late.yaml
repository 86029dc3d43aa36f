name: a slow bolt reads a heartbeat late
about: Like a paused one, it cannot tell how long the last heartbeat of a dead peer has waited.
settle: 3m
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 40s, fault: slow, bolt: b1, speed: 0.005%, until: 200s}
  - {at: 60s, fault: power-cut, bolt: b3}
  - {at: 130s, do: read-envoys, on: b1, source: local}
expect:
  - {finally: {on: b1, sees: b3, marked: [stale]}}
