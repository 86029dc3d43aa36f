name: disks full, read-only, failing, slow
about: A bolt whose disk refuses says so and loses nothing that it acknowledged; after a restart with room it goes on.
bolts: {count: 4, patterns: "*.{name}.example.com", tier1: 5s}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 60s, fault: disk-full, bolt: b2, until: 120s}
  - {at: 70s, do: invite, on: b2, as: unwritten, ttl: 1h, id: refused}
  - {at: 60s, fault: disk-fsync, bolt: b3, until: 130s}
  - {at: 75s, do: claim, bolt: b3, patterns: ["*.three.example.com"]}
  - {at: 60s, fault: disk-slow, bolt: b4, by: 2s, until: 140s}
  - {at: 150s, do: invite, on: b2, as: written, ttl: 1h, id: accepted}
expect:
  - {at: 100s, expect: {answer: refused, is: [STORAGE_READONLY, STORAGE_UNCERTAIN]}}
  - {finally: {answer: accepted, is: [invited]}}
  - {finally: {that: all rosters equal}}
