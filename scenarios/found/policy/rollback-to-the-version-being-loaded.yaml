name: a rollback to the version that a bolt is loading
about: The bolt never served a withdrawn version, so it owes no push.
seed: 35795
network: {latency: 10ms..60ms}
catches: sb-15-third-bolt-adopts
bolts: {count: 4, tier1: 8s, tier2: 30s, checkin: 4s, each: {b2: {stale_after: 48s, drift: 10000, standalone: false}, b1: {drift: 500, standalone: false, peers: {standby: b2, sync: none, journal: 2KiB}}, b3: {clock: -200ms}, b4: {clock: 40000ms}}, multicast: false}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 1, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b1, envoys: 1, hostname: "db{n}.b1.example.com", beside: b2}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 1m, do: publish, on: b1, says: at 1m on b1, dry_run: first}
  - {at: 1m1s121ms, fault: crash, bolt: b2, until: 1m3s522ms}
  - {at: 1m1s221ms, do: publish, on: b1, says: at 1m1s221ms on b1, dry_run: first}
  - {at: 1m1s321ms, do: publish, on: b1, says: at 1m1s321ms on b1}
  - {at: 1m1s421ms, do: publish, on: b1, says: at 1m1s421ms on b1}
  - {at: 1m1s521ms, do: publish, on: b1, says: at 1m1s521ms on b1, dry_run: first}
  - {at: 1m1s621ms, do: publish, on: b1, says: at 1m1s621ms on b1, dry_run: first}
  - {at: 1m1s921ms, do: push, on: b1, bolt: b1}
  - {at: 1m3s422ms, fault: crash, bolt: b1, until: 1m21s97ms}
  - {at: 1m8s514ms, do: promote, on: b2, dry_run: first}
  - {at: 1m8s517ms, do: promote, on: b2, dry_run: first}
  - {at: 1m15s452ms, do: publish, on: b2, says: at 1m15s452ms on b2, dry_run: first}
  - {at: 1m18s321ms, fault: multicast-cut, until: 1m18s621ms}
  - {at: 1m18s321ms, do: pin, on: b3, hostname: compared-78321.example.com, to: b3}
  - {at: 1m18s326ms, do: verify, on: b2, dry_run: first}
  - {at: 1m23s36ms, do: return, on: b1, bolt: b1}
  - {at: 1m31s835ms, fault: disk-full, bolt: b4, until: 1m32s835ms}
  - {at: 1m31s836ms, do: pin, on: b4, hostname: unwritten-91835.example.com, to: b4}
  - {at: 1m31s935ms, do: make-token, on: b4, as: unwritten-91835, hostnames: "*", dry_run: first}
  - {at: 1m32s35ms, do: invite, on: b4, as: uninvited-91835, dry_run: first}
  - {at: 1m32s135ms, do: pin, on: b4, hostname: unwritten-91835.example.com, to: b4, dry_run: first}
  - {at: 1m32s235ms, do: publish, on: b4, says: unwritten-91835.example.com, dry_run: first}
  - {at: 1m32s335ms, do: drain, on: b4, bolt: b4, dry_run: first}
  - {at: 1m32s435ms, do: push, on: b4, bolt: b4, dry_run: first}
  - {at: 1m41s184ms, do: publish, on: b1, says: at 1m1s621ms on b1}
  - {at: 1m50s805ms, do: publish-crates, on: b3, says: at 1m50s805ms, lines: [{match: web2.*, crates: [assets]}], without: [], edition: 48, dry_run: first}
  - {at: 1m51s5ms, do: ask-file, on: b3, envoys: "*", edition: 48}
  - {at: 1m51s176ms, do: verify, on: b1}
  - {at: 1m51s447ms, fault: disk-slow, bolt: b2, by: 2s, until: 1m52s354ms}
  - {at: 1m55s481ms, do: publish, on: b4, says: at 1m55s481ms good, dry_run: first}
  - {at: 1m55s531ms, do: publish, on: b4, says: at 1m55s481ms bad}
  - {at: 1m55s581ms, do: push, on: b4, bolt: b4, dry_run: first}
  - {at: 1m55s631ms, do: publish, on: b4, says: at 1m55s481ms worse, dry_run: first}
  - {at: 1m55s681ms, do: roll-back-by, on: b4, versions: 2}
  - {at: 5m21s, do: repair, activate: true}
  - {at: 5m36s, do: repair, activate: true}
  - {at: 5m51s, do: repair, activate: true}
