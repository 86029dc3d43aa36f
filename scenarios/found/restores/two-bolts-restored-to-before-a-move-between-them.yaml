name: two bolts are restored to before a machine moved between them
about: The former bolt asks before the new one has the machine's receipt again, so it has to ask once more.
seed: 55446
bolts: {count: 6, tier1: 5s, tier2: 1m, checkin: 4s, each: {b3: {multicast: false, drift: -10000}, b2: {drift: -10000}}}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 1, hostname: "web{n}.b3.example.com"}
  - {at: 59s1ms, do: make-token, on: b1, as: t4x60001, hostnames: t4x60001-*, uses: 5, ttl: 1m, dry_run: first}
  - {at: 59s2ms, do: make-token, on: b2, as: t6x60002, hostnames: t6x60002-*, uses: 1, ttl: 1d, dry_run: first}
  - {at: 1m1ms, do: backup, bolt: b1, as: at-60001}
  - {at: 1m2ms, do: enroll-with, enrollment_token: t6x60002, hostname: "t6x60002-7-{n}.b2.example.com", envoys: 1, via: b2}
  - {at: 1m16s893ms, do: enroll-with, enrollment_token: t6x60002, hostname: "t6x60002-8-{n}.b2.example.com", envoys: 2}
  - {at: 1m27s526ms, do: make-token, on: b2, as: t10x88526, hostnames: t10x88526-*, uses: 1, dry_run: first}
  - {at: 1m28s526ms, do: backup, bolt: b2, as: t10x88526}
  - {at: 1m28s626ms, do: rename-with, enrollment_token: t10x88526, envoys: web2.b1.example.com, hostname: t10x88526-renamed.b2.example.com}
  - {at: 1m31s377ms, do: take-out, on: b1, envoy: web2.b1.example.com, replace: false, by_key: false, dry_run: first}
  - {at: 1m31s877ms, do: enroll, on: b1, hostname: web2.b1.example.com, dry_run: first}
  - {at: 1m56s526ms, do: restore, bolt: b2, backup: t10x88526, keep_config: true, data_lost: true}
  - {at: 1m56s890ms, do: revoke-token, on: b1, enrollment_token: t4x60001, by_text: false, digits: 64}
  - {at: 1m57s, do: restore, bolt: b1, backup: at-60001, keep_config: false, data_lost: true}
  - {at: 1m57s377ms, do: enroll-with, enrollment_token: t4x60001, hostname: "t4x60001-5-{n}.b1.example.com", envoys: 1, via: b2}
  - {at: 1m59s526ms, do: enroll-with, enrollment_token: t10x88526, hostname: t10x88526-late.b2.example.com}
  - {at: 2m32s, do: repair, activate: true}
  - {at: 2m47s, do: repair, activate: true}
  - {at: 3m2s, do: repair, activate: true}
