name: a machine is known to a clone alone
about: >
  Ephemeral machines enroll at the clone of a bolt, and end after the clone is stopped and before they reach the bolt.
  I8 must not expect the bolt to count them.
seed: 270108878
network: {between: 150ms, bandwidth: 200kbit/s, queue: 100ms, lines: []}
bolts: {count: 1, tier1: 5s, tier2: 1m, checkin: 10s, also: [b3, b4], each: {b1: {segment: europe}, b3: {segment: asia}, b4: {segment: europe}}}
allow_refusals: true
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b3, b4], by: b1}
  - {at: 12s, do: make-token, on: b4, as: app, hostnames: "app-{id}.cloud.b3.example.com", uses: 500}
  - {at: 14s, fault: cloud-group, until: 2m28s, enrollment_token: app, size: 3, every: 2s, boot: 5s, lifetime: 120s}
  - {at: 1m, fault: clone, bolt: b3, as: clone-60000}
  - {at: 1m48s648ms, fault: cloud-resize, enrollment_token: app, size: 9}
  - {at: 2m9s935ms, fault: power-cut, bolt: clone-60000}
expect:
  - {at: 2m9s, expect: {on: b3, serves: 2}}
  - {finally: {on: b3, serves: 9}}
