name: a machine that is put back to before its rename
about: >-
  Its agent takes no hostname that it has not asked for, so an operator has to enroll it again under the new one.
bolts: {count: 1, tier1: 5s, checkin: 10s}
settle: 1m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 10s, do: enroll, on: b1, hostname: old.b1.example.com}
  - {at: 20s, fault: agent-keep-image, envoys: "*", as: before}
  - {at: 30s, do: rename, on: b1, envoys: old.b1.example.com, to: new.b1.example.com}
  - {at: 95s, fault: agent-old-image, envoys: "*", copy: before}
  - {at: 130s, do: repair}
expect:
  - {at: 129s, expect: {envoy: new.b1.example.com, served_by: nobody}}
  - {finally: {envoy: new.b1.example.com, served_by: b1}}
