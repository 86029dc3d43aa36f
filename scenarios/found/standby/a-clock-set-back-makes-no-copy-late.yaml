name: a clock that was set back makes no copy late
about: The primary goes by the later time that it has seen. The age of a write that is on its way must not count from that.
network: {latency: 50ms}
bolts: {count: 2, tier1: 5s, each: {b1: {peers: {standby: b2}}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 20s, fault: clock-jump, bolt: b1, by: -10m}
  - {at: 60s, do: publish, on: b1, says: one}
  - {at: 60s20ms, id: copy, do: doctor, on: b1, check: copy}
expect:
  - {finally: {answer: copy, is: [ok]}}
settle: 1m
