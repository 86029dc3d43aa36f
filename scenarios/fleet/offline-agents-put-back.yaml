name: offline agents put back
about: Machines that were adopted and are off get disks of before. They are adopted again, some by others, and one bolt has each in the end.
rules: [PL-10, PL-18]
bolts: {count: 4, tier1: 5s, tier2: 30s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 31s, do: enroll, on: b4, envoys: 12, hostname: "web{n}.b4.example.com", beside: b1}
  - {at: 90s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 95s, fault: power-cut, bolt: b4}
  - {at: 120s, do: takeover, on: b1, bolt: b4}
  # Long enough for all to know them as offline, so that nothing more is told of them.
  - {at: 4m, fault: agent-crash, envoys: "*"}
  - {at: 7m, fault: agent-old-image, envoys: "*", copy: before}
expect:
  - {finally: {that: every envoy served}}
settle: 5m
