name: a restored bolt forgets machines again
about: Its backup has machines that have signed off since.
bolts: {count: 2, tier1: 5s, checkin: 10s, forget_after: 1m}
settle: 3m
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}

  - {at: 30s, do: backup, bolt: b1, as: early}
  - {at: 40s, fault: agent-leave, envoys: "*.web.b1.example.com"}
  - {at: 45s, do: enroll-with, enrollment_token: web, envoys: 1, hostname: "{id}"}
  - {at: 80s, do: restore, bolt: b1, backup: early, data_lost: true}
expect:
  - {finally: {forgotten: true, exactly: 3}}
  - {finally: {on: b1, serves: 1}}
