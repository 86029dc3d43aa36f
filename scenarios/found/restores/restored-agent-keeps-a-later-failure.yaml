name: a restored agent keeps the status of a later failure
about: An agent from a backup has nothing new to report, although its bolt has a later run that failed. The bolt has to ask.
bolts: {count: 1, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 60s, fault: agent-keep-image, envoys: "*", as: well}
  - {at: 61s, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 100s}
  - {at: 100s, fault: agent-old-image, envoys: "*", copy: well}
