name: a name is not given again after an activation
about: The stand-in has just given a name, and the bolt's copy of its fleet lacks it. A second key is refused.
bolts: {count: 3}
settle: 2m
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: publish, on: b1, says: one}
  - {at: 15s, do: make-token, on: b1, as: many, hostnames: "*.example.com", uses: 50}
  - {at: 20s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 60s, do: drain, on: b1, bolt: b3}
  - {at: 185s, do: enroll-with, enrollment_token: many, hostname: new.b3.example.com, via: b1}
  - {at: 187s, do: drain-order, on: b1, bolt: b3, order: activate}
  - {at: 190s, do: enroll-with, enrollment_token: many, hostname: new.b3.example.com, via: b1}
expect:
  - {at: 5m, expect: {on: b1, check: hostnames, is: ok}}
  - {at: 5m, expect: {on: b3, check: hostnames, is: ok}}
