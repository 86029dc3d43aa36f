name: source disk lost after moved
about: >-
  Two bolts have handed an envoy over and written so, and lose their disks before the agents, which are down, have heard of it:
  one is put back to a backup, the other starts from nothing and joins again with its old invite. Each agent is first
  served by the bolt it still knows, by the receipt it shows. That bolt learns of the hand-over from the target, and makes it again.
rules: [PL-4, PL-6, QU-13]
bolts: {count: 3, tier1: 5s, checkin: 60s}
steps:
  - {at: 0s, do: found, on: b3}
  - {at: 5s, do: admit, bolts: [b1], by: b3}
  - {at: 10s, do: invite, on: b3, as: invite}
  - {at: 15s, do: join, bolt: b2, with: invite}
  - {at: 60s, do: enroll, on: b1, hostname: web1.b1.example.com}
  - {at: 60s, do: enroll, on: b2, hostname: web1.b2.example.com}
  - {at: 150s, fault: keep-image, bolt: b1, as: before}
  - {at: 199s, fault: agent-crash, envoys: "web1.*", until: 203s}
  - {at: 200s, do: reassign, on: b3, envoy: web1.b1.example.com, from: b1, to: b3, id: one}
  - {at: 200s, do: reassign, on: b3, envoy: web1.b2.example.com, from: b2, to: b3, id: other}
  - {at: 201s, fault: old-image, bolt: b1, image: before}
  - {at: 201s, fault: wipe, bolt: b2}
  - {at: 205s, do: join, bolt: b2, with: invite}
expect:
  - finally: {answer: one, is: [reassigned]}
  - finally: {answer: other, is: [reassigned]}
  - finally: {envoy: web1.b1.example.com, served_by: b3}
  - finally: {envoy: web1.b2.example.com, served_by: b3}
  - finally: {that: every envoy served}
