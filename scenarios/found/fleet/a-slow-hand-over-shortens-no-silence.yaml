name: a slow hand-over shortens no silence
about: >-
  Dead ephemeral machines are drained over a lossy link, so their bolt lets them go long after the target has promised
  to take them. Neither bolt forgets them before forget_after has passed since their last check-in.
catches: silence-counts-from-the-promise
seed: 12
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 1m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 30s, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 34s, fault: delay, from: b2, to: b1, by: 6s, until: 52s}
  - {at: 35s, do: drain, on: b1, bolt: b1}
expect:
  - {never: {noted: envoy-forgotten}, until: 78s}
  - {finally: {noted: envoy-forgotten}}
