name: new machines get a policy
about: A group grows while a rollout is halted. The new machines get the base.
catches: newcomer-gets-no-base
bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}
steps:
  - {at: 1s, do: publish, on: b1, says: good}
  - {at: 2s, do: make-token, on: b1, as: web, hostnames: "{id}.web.b1.example.com", uses: 100}
  - {at: 3s, do: enroll-with, enrollment_token: web, envoys: 3, hostname: "{id}"}
  - {at: 40s, do: publish, on: b1, says: bad, harm: {does: fails}, plan: {waves: [{canaries: 1}, rest]}}
  - {at: 90s, do: enroll-with, enrollment_token: web, envoys: 2, hostname: "{id}"}
expect:
  - {finally: {version: good, at_least: 4}}
settle: 2m
