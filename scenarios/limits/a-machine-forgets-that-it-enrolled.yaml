name: a machine forgets that it enrolled
about: It is restored to before it enrolled and then stays off, so its bolt counts it as offline.
bolts: {count: 1, tier1: 5s, checkin: 5s}
settle: 2m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 10s1ms, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 30s, fault: agent-old-image, envoys: "*", copy: before}
  - {at: 30s, fault: agent-crash, envoys: "*"}
