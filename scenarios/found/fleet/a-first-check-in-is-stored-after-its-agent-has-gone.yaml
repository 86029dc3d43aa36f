name: a first check-in is stored after its agent has gone
about: The silence of the machine counts from the write, which had waited for the standby.
seed: 127008615
network: {latency: 50us..100us, between: 40ms..150ms}
catches: queue-stalls
bolts: {count: 6, tier1: 30s, tier2: 30s, checkin: 10s, each: {b2: {segment: far, standalone: false}, b4: {segment: far}, b6: {segment: far}, b1: {standalone: false, peers: {standby: b2, sync: one, journal: 2KiB}}}, costs: {connection: 460526us, checkin: 13157us, report: 2631us, enrollment: 39473us, adoption: 39473us, catalog: 13157us}}
settle: 6m10s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 20s, do: enroll, on: b1, envoys: 23, hostname: "crowd{n}.b1.example.com", dry_run: first}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 1m, fault: agent-restart, envoys: "*"}
  - {at: 3m38s, do: repair, activate: false}
  - {at: 3m53s, do: repair, activate: false}
  - {at: 4m8s, do: repair, activate: false}
