name: a machine that only a heartbeat told of keeps its seat
about: >-
  Streams are cut when an ephemeral machine enrolls, and then its bolt is lost. The other bolt knows only the count, and
  cannot tell that the machine may be forgotten. That is the known limitation dead-machine-keeps-place.
bolts: {count: 2, license_mode: aggregate, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 4m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 9s, fault: stream-cut, until: 64s}
  - {at: 10s, do: enroll-with, enrollment_token: web, hostname: "{id}"}
  - {at: 40s, fault: crash, bolt: b1}
  - {at: 40s, fault: agent-crash, envoys: "*.web.b1.example.com"}
  - {at: 80s, do: takeover, on: b2, bolt: b1}
expect:
  - {finally: {on: b2, counted: 1}}
