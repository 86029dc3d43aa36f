name: an agent finds its bolt on the list of its former bolt
about: It was handed over to the address of a clone, and only that list has the address of the original.

seed: 122006646
network: {between: 40ms..150ms}
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 4s, multicast: false, each: {b2: {segment: far, drift: 10000}, b3: {segment: far}, b4: {segment: far, drift: 10000}, b5: {segment: far}, b1: {drift: -500}}}
settle: 2m26s
allow_refusals: true
steps:
  - {at: 100ms, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5], by: b1}
  - {at: 31s, do: enroll, on: b2, envoys: 7, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 8, hostname: "web{n}.b3.example.com", dry_run: first}
  - {at: 33s, do: enroll, on: b4, envoys: 7, hostname: "web{n}.b4.example.com", dry_run: first}
  - {at: 59s700ms, do: pin, on: b3, hostname: before60000.example.org, to: b3, dry_run: first}
  - {at: 1m, do: mark, bolt: b3, as: theft-60000}
  - {at: 1m600ms, do: enroll, on: b5, hostname: web6.b2.example.com, dry_run: first}
  - {at: 1m1s3ms, do: remove, on: b5, bolt: b3, recovery: true, dry_run: first}
  - {at: 1m1s503ms, fault: power-cut, bolt: b3}
  - {at: 1m2s3ms, do: undo-removals, on: b5, bolt: b3, cut: theft-60000, within: 36500d, dry_run: first}
  - {at: 1m20s387ms, do: make-token, on: b2, as: t11x81387, hostnames: t11x81387-*, uses: 5, ttl: 2m}
  - {at: 1m21s451ms, fault: clone, bolt: b2, as: clone-81451}
  - {at: 1m21s962ms, fault: clone, bolt: b4, as: clone-81962}
  - {at: 1m47s632ms, do: enroll-with, enrollment_token: t11x81387, hostname: "t11x81387-13-{n}.b2.example.com", envoys: 1, via: b1}
  - {at: 1m57s471ms, do: enroll, on: b4, hostname: web3.b5.example.com, dry_run: first}
  - {at: 2m2s703ms, fault: partition, groups: [[b1, b2], [b3, b4, b5]], until: 3m23s279ms}
  - {at: 2m20s194ms, do: remove, on: b1, bolt: b4, recovery: true, dry_run: first}
  - {at: 2m23s567ms, do: drain-order, on: b5, bolt: b2, order: resume, dry_run: first}
  - {at: 2m26s755ms, do: follow-advice}
  - {at: 2m26s908ms, fault: clone, bolt: b5, as: clone-146908}
  - {at: 2m47s494ms, fault: power-cut, bolt: clone-81451}
  - {at: 2m48s30ms, fault: power-cut, bolt: clone-146908}
  - {at: 2m48s261ms, do: mark, bolt: b1, as: theft-168261}
  - {at: 3m8s864ms, fault: power-cut, bolt: b1}
  - {at: 5m53s1ms, fault: power-cut, bolt: clone-81451}
  - {at: 5m53s1ms, fault: power-cut, bolt: clone-81962}
  - {at: 5m53s1ms, fault: power-cut, bolt: clone-146908}
  - {at: 6m23s, do: remove, on: b5, bolt: b3, recovery: true, dry_run: first}
  - {at: 6m23s, do: remove, on: b5, bolt: b1, recovery: true}
  - {at: 6m28s, do: repair, activate: true}
  - {at: 6m43s, do: repair, activate: true}
  - {at: 6m58s, do: repair, activate: true}
