name: an ephemeral machine repeats its enrollment
about: The answers of a substitute get lost. It keeps the machine for forget_after from the last request, not from the first.
catches: repeated-enrollment-is-not-heard
seed: 446
bolts: {count: 2, tier1: 5s, tier2: 1m, checkin: 10s, forget_after: 30s, each: {b1: {nodes: 2, license_mode: aggregate}}}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 12s, do: make-token, on: b1, as: group, hostnames: "web-{id}.group.b1.example.com", uses: 4}
  - {at: 14s, do: enroll-with, enrollment_token: group, envoys: 4, hostname: "{id}"}
  - {at: 1m, fault: machines-scale, until: 3m42s, enrollment_token: group, rate: 6/m, killed: 1%}
  - {at: 1m, fault: one-way, from: b2, to: b1, until: 1m50s978ms}
