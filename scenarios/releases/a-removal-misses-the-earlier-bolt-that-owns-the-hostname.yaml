name: a removal misses the earlier bolt that owns the hostname
about: That bolt keeps the hostname taken until the removal is repeated.
seed: 126001224
network: {latency: 10ms..60ms, between: 40ms..150ms}
bolts: {count: 3, tier1: 5s, tier2: 10s, checkin: 20s, each: {b1: {segment: far, release: ab8d57b0, nodes: 4, license_mode: local, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b2: {segment: far, nodes: 10, license_mode: aggregate, standalone: false}, b3: {segment: far, release: ab8d57b0, nodes: 6, license_mode: local}}, tiny: [policy-page, copy-page, whole-fleet, fleet-commit]}
settle: 3m30s
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enrol, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enrol, on: b1, envoys: 2, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 44s, do: install-license, bolt: b2, alone: true, spare: 100}
  - {at: 45s, do: enrol, on: b2, envoys: 10, hostname: "full{n}.b2.example.com", dry_run: first}
  - {at: 53s355ms, fault: capture, bolt: b3}
  - {at: 58s, do: install-license, bolt: b2, alone: true, spare: 0}
  - {at: 59s2ms, do: make-token, on: b3, as: t5x60002, hostnames: t5x60002-*, uses: 1, ttl: 1d}
  - {at: 1m, fault: crash-at-effect, bolt: b3, number: 131, until: 1m52s485ms}
  - {at: 1m2ms, do: rename-with, enrollment_token: t5x60002, envoys: web1.b1.example.com, hostname: t5x60002-renamed.b3.example.com}
  - {at: 1m2s40ms, do: where, on: b3, hostname: web2.b1.example.com}
  - {at: 1m2s40ms, do: explain-route, on: b3, hostname: web2.b1.example.com}
  - {at: 1m2s40ms, do: peer-check, on: b1}
  - {at: 1m2s359ms, do: reassign, on: b2, envoy: t5x60002-renamed.b3.example.com, from: b3, to: b2, dry_run: first}
  - {at: 1m2s616ms, fault: replay, bolt: b3, to: [b1, b2, b3]}
  - {at: 1m2s693ms, do: publish, on: b3, says: at 1m2s693ms good, dry_run: first}
  - {at: 1m2s893ms, do: publish, on: b3, says: at 1m2s693ms bad}
  - {at: 1m3s, do: install-license, bolt: b2, alone: true, spare: 0}
  - {at: 1m3s93ms, do: push, on: b3, bolt: b3}
  - {at: 1m3s293ms, do: roll-back-by, on: b3, versions: 1}
  - {at: 1m3s493ms, do: publish, on: b3, says: at 1m2s693ms later}
  - {at: 1m5s, do: install-license, bolt: b2, alone: true, nodes: 2}
  - {at: 1m18s525ms, do: take-out, on: b2, envoy: t5x60002-renamed.b3.example.com, replace: true, by_key: true, id: asked}
  - {at: 1m18s533ms, do: enrol-with, enrollment_token: t5x60002, hostname: t5x60002-renamed.b3.example.com, via: b1, reinstalled: false}
  - {at: 1m56s, do: install-license, bolt: b2, alone: true, spare: 0}
  - {at: 1m58s, do: install-license, bolt: b2, alone: true, spare: 1}
  - {at: 2m2s, do: install-license, bolt: b2, alone: true, spare: 0}
  - {at: 2m54s, do: repair, activate: true}
  - {at: 3m9s, do: repair, activate: true}
  - {at: 3m24s, do: repair, activate: true}
expect:
  - {finally: {answer: asked, is: [taken-out]}}
