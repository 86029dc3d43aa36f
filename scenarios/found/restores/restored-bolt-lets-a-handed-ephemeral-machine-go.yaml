name: a restored bolt lets a handed ephemeral machine go
about: >
  A dead ephemeral machine was handed to the bolt after its backup, and the bolt takes no such machine back from its
  peers. P11 has to look for the restore at this bolt, and not at the one that served the machine last.
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s}
settle: 3m
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 10}
  - {at: 14s, do: enroll-with, enrollment_token: group, hostname: "{id}"}
  - {at: 30s, fault: keep-image, bolt: b2, as: backup}
  - {at: 40s, fault: agent-crash, envoys: "*"}
  - {at: 50s, do: drain, on: b1, bolt: b1, to: b2}
  - {at: 2m, fault: old-image, bolt: b2, image: backup, notice: true}
expect:
  - {at: 35s, expect: {on: b1, serves: 1}}
  - {at: 115s, expect: {on: b1, holds_of: b2, envoys: 1}}
  - {finally: {on: b1, holds_of: b2, envoys: 0}}
exercise:
  - list
