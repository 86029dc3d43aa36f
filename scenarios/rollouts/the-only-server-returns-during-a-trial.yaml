name: the only server is down for ten and a half minutes during a good rollout
about: It comes back while machines try the base, so they blame the version. It has them try again.
bolts: {count: 1, checkin: 30s, each: {b1: {standalone: true}}}
settle: 10m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 2m, do: publish, on: b1, says: new, plan: {waves: [{share: 50%}, rest], bake: 2m}}
  - {at: 5m, fault: stop, bolt: b1, until: 15m40s}
expect:
  - {finally: {on: b1, rollout: finished}}
