name: an ephemeral machine is not renamed
about: Its name follows from its key, so the bolt rightly refuses a token that is good for any name.
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 1m20s
steps:
  - {at: 2s, do: make-token, on: b1, as: group, hostnames: "web-{id}.b1.example.com", uses: 3}
  - {at: 4s, do: enroll-with, enrollment_token: group, envoys: 1, hostname: "{id}"}
  - {at: 20s, do: make-token, on: b1, as: any, hostnames: "*", uses: 1}
  - {at: 21s, do: rename-with, enrollment_token: any, envoys: "web-{id}.b1.example.com", hostname: web1.b1.example.com}
expect:
  - {at: 1m20s, expect: {on: b1, serves: 1}}
