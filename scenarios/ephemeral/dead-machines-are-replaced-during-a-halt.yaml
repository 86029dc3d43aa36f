name: dead machines are replaced during a halt
about: A version powers off a canary and its substitute. The canary is evicted, and the halt keeps the record of the other. Two replacements get in, and no third.
rules: [EP-106]
bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}
settle: 3m
allow_refusals: true
steps:
  - {at: 5s, do: publish, on: b1, says: old}
  - {at: 8s, do: make-token, on: b1, as: web, uses: 2, hostnames: "{id}.web.b1.example.com"}
  - {at: 10s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
  - {at: 1m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest], bake: 10m}, harm: {does: powers-off, after: 30s}}
  - {at: 4m, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
expect:
  - {at: 239s, expect: {on: b1, rollout: halted}}
  - {at: 5m, expect: {on: b1, serves: 3}}
  - {at: 7m, expect: {on: b1, serves: 3}}
  - {never: {on: b1, rollout: finished}}
