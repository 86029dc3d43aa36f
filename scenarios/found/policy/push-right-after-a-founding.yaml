name: a push right after a founding
about: The machine is placed anew in the spanner at its next check-in. The push waits for it meanwhile, also over a restart of the bolt.
catches: queued-push-not-on-disk
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
steps:
  - {at: 10s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 20s, do: publish, on: b1, says: one}
  - {at: 60s, do: grow, bolt: b1}
  - {at: 60s, fault: lost-answer, envoys: "*", says: placed, until: 100s}
  - {at: 60s100ms, do: found, on: b1}
  - {at: 60s200ms, do: push, on: b1, envoys: "*"}
  - {at: 90s, fault: restart, bolt: b1}
