name: a publish right after the restore of a standalone server
about: >-
  No machine has shown its version yet, so the new one gets a lower number than theirs. It is the later one all the
  same, and reaches them.
rules: [PO-103]
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 5s, do: publish, on: b1, says: first}
  - {at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 40s, fault: keep-image, bolt: b1, as: backup}
  - {at: 50s, do: publish, on: b1, says: second}
  - {at: 51s, do: publish, on: b1, says: third}
  - {at: 52s, do: publish, on: b1, says: fourth}
  - {at: 79s, fault: agent-crash, envoys: "web*", until: 95s}
  - {at: 80s, fault: old-image, bolt: b1, image: backup}
  - {at: 90s, do: publish, on: b1, says: fix}
expect:
  - {finally: {envoy: web1.b1.example.com, applied: fix}}
settle: 60s
