name: reassign
about: >-
  An operator moves an envoy at a third bolt; the agent is redirected at its next check-in, and the source forgets nothing
  until the target has seen the agent.
rules: [PL-11]
bolts: {count: 3, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 5s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 120s, do: reassign, on: b2, envoy: web2.b1.example.com, from: b1, to: b3, id: moved}
  - {at: 180s, do: reassign, on: b2, envoy: web2.b1.example.com, from: b1, to: b2, id: late}
expect:
  - finally: {that: every envoy served}
  - finally: {envoy: web2.b1.example.com, served_by: b3}
  - {at: 119s, expect: {envoy: web2.b1.example.com, served_by: b1}}
  - finally: {answer: moved, is: [reassigned]}
  - finally: {answer: late, is: [PLACEMENT_CHANGED]}
  - finally: {on: b1, serves: 2}
