name: a removal without an answer keeps an ephemeral machine out
about: >-
  The primary stores the removal of an ephemeral machine, and crashes while it waits for its standby. The operator gets no
  answer, but the machine is rightly turned away from then on.
seed: 29
bolts:
  count: 2
  tier1: 5s
  checkin: 10s
  forget_after: 30s
  each:
    b1: {peers: {standby: b2, sync: one}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: batch, hostnames: "web-{id}.batch.b1.example.com", uses: 7}
  - {at: 14s, do: enroll-with, enrollment_token: batch, envoys: 1, hostname: "{id}"}
  - {at: 59s, fault: disk-slow, bolt: b2, by: 3s, until: 65s}
  - {at: 60s, id: removal, do: take-out, on: b1, envoy: "web-{id}.batch.b1.example.com"}
  - {at: 62s, fault: crash, bolt: b1, until: 2m13s}
  - {at: 1m55s, fault: agent-crash, envoys: web-*.batch.b1.example.com, until: 3m8s}
expect:
  - {at: 61s, expect: {answer: removal, is: [""]}}
