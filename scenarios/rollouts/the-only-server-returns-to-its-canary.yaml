name: the only server returns while its canary tries the base
about: The canary blames a good version. The server has only just begun to listen, so it has the canary try again.
rules: [WV-140]
bolts: {count: 1, checkin: 30s, each: {b1: {standalone: true}}}
settle: 25m
steps:
  - {at: 10s, do: enroll, on: b1, envoys: 10, hostname: "web{n}.b1.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 2m, do: publish, on: b1, says: new, plan: {waves: [{canaries: 1}, rest], bake: 5m}}
  - {at: 5m, fault: stop, bolt: b1, until: 15m40s}
expect:
  - {never: {on: b1, rollout: halted}}
  - {finally: {on: b1, rollout: finished}}
