name: a first check-in is stored after its agent has crashed
about: The agent never hears that its bolt waits for the standby. Its silence counts from the write all the same.
network: {latency: 50ms}
bolts: {count: 2, tier1: 5s, checkin: 8s, each: {b1: {standalone: false, peers: {standby: b2, sync: one}}, b2: {standalone: false}}}
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: b2, by: b1}
  - {at: 1m, do: enroll, on: b1, envoys: 1, hostname: web1.b1.example.com}
  - {at: 1m450ms, fault: partition, groups: [[b1], [b2]], until: 2m30s}
  - {at: 1m2s, fault: agent-crash, envoys: web1.b1.example.com, until: 5m}
settle: 1m
