name: groups grow
about: A cloud kills all three machines of a full token. Their replacements get in long before the dead ones are forgotten.
catches: nobody-gives-way
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, says: good}
  - {at: 2s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 3}
  - {at: 3s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 40s, fault: agent-crash, envoys: "*"}
  - {at: 45s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
expect:
  - {finally: {agents_waiting: 0}}
settle: 6m
