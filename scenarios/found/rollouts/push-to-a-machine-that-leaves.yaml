name: a push does not count a machine that has left
about: >
  An ephemeral machine signs off and is forgotten while a push waits for it. The answer counted it as queued, but did
  not list it.
catches: forgotten-machine-counts-as-queued
seed: 2027340
network: {between: 300ms, bandwidth: 8000kbit/s, queue: 300ms, lines: []}
bolts: {count: 4, tier1: 30s, tier2: 1m, checkin: 10s, each: {b1: {segment: europe}, b2: {segment: asia}, b3: {segment: europe}, b4: {segment: asia}}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 12s, do: make-token, on: b2, as: group, hostnames: "web-{id}.group.b3.example.com", uses: 2}
  - {at: 25s, do: publish-crates, on: b3, says: before the noise, lines: [{match: "*", crates: [base, web]}]}
  - {at: 1m, fault: machines-scale, until: 4m52s, enrollment_token: group, rate: 6/m, killed: 50%}
  - {at: 1m10s683ms, do: push, on: b4, dry_run: first}
expect:
  - {at: 19s, expect: {noted: joined}}
