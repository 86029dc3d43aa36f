name: newcomers hold no wave
about: A machine enrolls every half minute, which is less than a bake takes.
bolts: {count: 2, tier1: 5s, checkin: 10s}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 1}]}
  - {at: 1m, do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: 2}], plan: {waves: [{canaries: 1}, rest]}}
  - {at: 70s, do: enroll, on: b1, hostname: new1.b1.example.com}
  - {at: 100s, do: enroll, on: b1, hostname: new2.b1.example.com}
  - {at: 130s, do: enroll, on: b1, hostname: new3.b1.example.com}
  - {at: 160s, do: enroll, on: b1, hostname: new4.b1.example.com}
  - {at: 190s, do: enroll, on: b1, hostname: new5.b1.example.com}
  - {at: 220s, do: enroll, on: b1, hostname: new6.b1.example.com}
expect:
  - {at: 200s, expect: {on: b2, rollout: finished}}
  - {finally: {envoy: new1.b1.example.com, has: symlink /opt/port-2}}
