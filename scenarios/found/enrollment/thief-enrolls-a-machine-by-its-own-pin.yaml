name: a thief enrolls a machine by its own pin
about: A thief pins a hostname to the stolen key and enrolls its machine. The true owner of the key has not heard of the pin, and has done nothing wrong.
seed: 136
network: {between: 40ms..150ms}
bolts: {count: 5, tier1: 5s, tier2: 10s, checkin: 10s, multicast: false, each: {b1: {segment: far, nodes: 2, license_mode: local, license_ends: 1m22s574ms}, b5: {segment: far, nodes: 20, license_mode: local}, b2: {nodes: 20, license_mode: local}, b3: {nodes: 12, license_mode: local, license_ends: 1m917ms}, b4: {nodes: 2, license_mode: local, license_ends: 1m27s82ms}}}
settle: 2m50s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 29s550ms, fault: keep-image, bolt: b2, as: thief-61075}
  - {at: 29s550ms, do: mark, bolt: b2, as: thief-61075}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com", dry_run: first}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com", dry_run: first}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 1, hostname: "web{n}.b4.example.com"}
  - {at: 34s, do: enroll, on: b5, envoys: 3, hostname: "web{n}.b5.example.com", dry_run: first}
  - {at: 59s, do: make-token, on: b2, as: t1x60000, hostnames: t1x60000-*, uses: 1, ttl: 1d, dry_run: first}
  - {at: 59s1ms, do: make-token, on: b4, as: t4x60001, hostnames: web1.b1.example.com, uses: 2, ttl: 1d, dry_run: first}
  - {at: 59s35ms, do: make-token, on: b2, as: t5x60035, hostnames: "*", uses: 3, ttl: 1m}
  - {at: 1m, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-2-{n}.b3.example.com", envoys: 1}
  - {at: 1m, fault: agent-rename, envoys: web1.b5.example.com, to: as60000-web1.b5.example.com}
  - {at: 1m1ms, do: take-out, on: b1, envoy: web1.b1.example.com, replace: false, by_key: false, dry_run: first}
  - {at: 1m9ms, do: enroll-with, enrollment_token: t4x60001, hostname: web1.b1.example.com, via: b1, reinstalled: false}
  - {at: 1m35ms, do: rename-with, enrollment_token: t5x60035, envoys: web1.b3.example.com, hostname: web1.b4.example.com}
  - {at: 1m1s75ms, fault: thief, bolt: b2, image: thief-61075, as: thief-61075}
  - {at: 1m1s378ms, do: pin, on: thief-61075, hostname: web1.b1.example.com, to: b2, dry_run: first}
  - {at: 1m1s477ms, fault: clock-jump, bolt: b1, by: 15d}
  - {at: 1m1s490ms, do: reassign, on: b2, envoy: t1x60000-2-1.b3.example.com, from: b3, to: b5}
  - {at: 1m1s514ms, fault: agent-clone, envoys: web1.b3.example.com, until: 1m2s980ms}
  - {at: 1m1s547ms, fault: crash-at-effect, bolt: b3, number: 1, until: 1m20s772ms}
  - {at: 1m1s547ms, do: reassign, on: b3, envoy: t1x60000-2-1.b3.example.com, from: b3, to: b5}
  - {at: 1m1s928ms, do: enroll-with, enrollment_token: t1x60000, hostname: "t1x60000-3-{n}.b5.example.com", envoys: 1}
  - {at: 1m26s777ms, do: remove, on: b5, bolt: b2, recovery: true, cut: thief-61075}
  - {at: 1m41s1ms, fault: power-cut, bolt: thief-61075}
  - {at: 2m26s786ms, do: repair, activate: true}
