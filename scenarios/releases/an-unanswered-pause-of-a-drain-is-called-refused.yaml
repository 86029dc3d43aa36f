name: an unanswered pause of a drain is called refused
about: The draining bolt restarts before its answer has left.
seed: 108000330
network: {latency: 1ms..20ms, between: 40ms..150ms}
bolts: {count: 2, tier1: 5s, tier2: 30s, checkin: 10s, each: {b1: {segment: far, release: ab8d57b0}, b2: {release: ab8d57b0}}}
settle: 2m50s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2], by: b1}
  - {at: 1m40s988ms, do: enrol, on: b2, envoys: 4, hostname: "slow100988-{n}.b2.example.com"}
  - {at: 1m43s988ms, do: drain, on: b1, bolt: b2, rate: 1}
  - {at: 1m45s189ms, do: drain-order, on: b1, bolt: b2, order: pause, id: asked}
  - {at: 1m45s389ms, fault: restart, bolt: b2}
  - {at: 4m21s, do: repair, activate: false}
  - {at: 4m36s, do: repair, activate: false}
  - {at: 4m51s, do: repair, activate: false}
expect:
  - {finally: {answer: asked, is: [UNREACHABLE]}}
