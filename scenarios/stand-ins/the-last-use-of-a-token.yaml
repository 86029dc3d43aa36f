name: the last use of a token
about: A stand-in that owns none of its names is still storing the one use of a token, when an owner is asked for it.
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {patterns: ["a.*.example.com"]}, b2: {patterns: ["*.example.org"]}, b3: {patterns: ["b.*.example.com"]}}}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 16s, do: make-token, on: b1, as: once, hostnames: "*.race.example.com"}
  - {at: 30s, do: drain, on: b1, bolt: b3, to: b2}
  - {at: 40s, fault: stop, bolt: b3, until: 3m}
  - {at: 59s, fault: disk-slow, bolt: b2, by: 2s, until: 70s}
  - {at: 60s, do: enroll-with, enrollment_token: once, hostname: b.race.example.com, via: b2}
  - {at: 60s500ms, do: enroll-with, enrollment_token: once, hostname: a.race.example.com, via: b1}
expect:
  - {at: 150s, expect: {version: one, exactly: 1}}
