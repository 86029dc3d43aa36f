name: renamed machine
about: >-
  A machine gets another hostname and restarts. Its key is who it is, so its bolt serves it on under the name it enrolled with,
  and another machine that comes by the old name is refused: nobody takes over an envoy by its name.
rules: [EN-4]
bolts: {count: 2, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 60s, fault: agent-rename, envoys: web1.b1.example.com, to: "db{n}.b2.example.com"}
  - {at: 100s, do: enroll, on: b2, hostname: web1.b1.example.com}
expect:
  - finally: {envoy: db1.b2.example.com, served_by: b1}
  - finally: {envoy: web1.b1.example.com, refused: [IDENTITY_CONFLICT]}
  - finally: {on: b1, serves: 2}
  - {at: 270s, expect: {on: b2, serves: 0}}
settle: 3m
