name: a relayed agent table is ahead of the rows
about: A bolt gets the agents of machines from a relay before it has their rows, and must not drop them.
seed: 11
network: {latency: 10ms..60ms}
catches: later-run-pages-forget-silent-bolt
bolts: {count: 5, tier1: 5s, tier2: 30s, checkin: 20s, tiny: [fleet-page, copy-page, reconciliation-page, envoy-page, whole-fleet, exchanges], each: {}}
settle: 3m30s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 3, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 3, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 3, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 2, hostname: "web{n}.b5.example.com"}
  - {at: 50s, do: publish, on: b4, says: to be read}
  - {at: 1m, fault: disk-read-only, bolt: b1, until: 1m1s}
  - {at: 1m1ms, do: pin, on: b1, hostname: unwritten-60000.example.com, to: b1}
  - {at: 1m100ms, do: make-token, on: b1, as: unwritten-60000, hostnames: "*", dry_run: first}
  - {at: 1m200ms, do: invite, on: b1, as: uninvited-60000, dry_run: first}
  - {at: 1m300ms, do: pin, on: b1, hostname: unwritten-60000.example.com, to: b1, dry_run: first}
  - {at: 1m400ms, do: publish, on: b1, says: unwritten-60000.example.com, dry_run: first}
  - {at: 1m500ms, do: drain, on: b1, bolt: b1, dry_run: first}
  - {at: 1m600ms, do: push, on: b1, bolt: b1, dry_run: first}
  - {at: 1m8s934ms, fault: isolate, bolts: b5, until: 1m11s197ms}
  - {at: 1m8s979ms, fault: bridge, groups: [[b1], [b2, b3, b4, b5]], by: b5, until: 1m37s295ms}
  - {at: 1m13s756ms, do: make-token, on: b1, as: ahead-73756, hostnames: ahead73756.b1.example.com}
  - {at: 1m14s756ms, do: enroll-with, enrollment_token: ahead-73756, hostname: ahead73756.b1.example.com, clock: 40d}
  - {at: 1m26s805ms, fault: disk-full, bolt: b4, until: 1m27s805ms}
  - {at: 1m26s806ms, do: pin, on: b4, hostname: unwritten-86805.example.com, to: b4}
  - {at: 1m26s905ms, do: make-token, on: b4, as: unwritten-86805, hostnames: "*", dry_run: first}
  - {at: 1m27s5ms, do: invite, on: b4, as: uninvited-86805, dry_run: first}
  - {at: 1m27s105ms, do: pin, on: b4, hostname: unwritten-86805.example.com, to: b4, dry_run: first}
  - {at: 1m27s205ms, do: publish, on: b4, says: unwritten-86805.example.com, dry_run: first}
  - {at: 1m27s305ms, do: drain, on: b4, bolt: b4, dry_run: first}
  - {at: 1m27s405ms, do: push, on: b4, bolt: b4, dry_run: first}
  - {at: 1m42s429ms, do: show-run, on: b3, machine: web2.b3.example.com, digits: 4, number: 5}
  - {at: 2m3s640ms, do: show-run, on: b4, machine: web2.b4.example.com, number: 3}
  - {at: 2m3s640ms, do: verify-journals, on: b3, since: 8s920ms}
  - {at: 2m3s640ms, do: read-runs, on: b4, limit: 2, pages: 12, gap: 2s}
  - {at: 2m15s929ms, fault: bridge, groups: [[b1, b2], [b3, b4, b5]], by: b3, until: 2m34s}
  - {at: 3m39s, fault: crash, bolt: b4, until: 4m44s}
  - {at: 3m39s, do: publish, on: b4, says: for machines in trouble}
  - {at: 3m39s, fault: resource-fails, envoys: web3.b2.example.com, resource: file /srv/scenario/page}
  - {at: 3m39s, fault: agent-crash, envoys: web3.b3.example.com}
  - {at: 3m41s, do: invite, on: b4, as: in-trouble}
  - {at: 4m7s791ms, do: show-bolt, on: b2, bolt: b1}
  - {at: 4m14s333ms, do: all-views, on: b2}
  - {at: 4m15s420ms, do: evidence, on: b1, limit: 100}
  - {at: 4m43s999ms, do: doctor, on: b1}
  - {at: 4m43s999ms, do: doctor, on: b2}
  - {at: 4m43s999ms, do: doctor, on: b3}
  - {at: 4m43s999ms, do: doctor, on: b4}
  - {at: 4m43s999ms, do: doctor, on: b5}
  - {at: 4m48s999ms, do: repair, activate: true}
  - {at: 5m3s999ms, do: repair, activate: true}
  - {at: 5m18s999ms, do: repair, activate: true}
