name: a name stays taken among many bolts
about: >-
  Above 64 members an enrollment searches only some fleets. A stand-in still finds a name at any bolt, and the owner
  finds those that its stand-in has given.
bolts: {count: 67, tier1: 30s, checkin: 10s}
settle: 30s
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8, b9, b10, b11, b12, b13, b14, b15, b16, b17, b18, b19, b20, b21, b22, b23, b24, b25, b26, b27, b28, b29, b30, b31, b32, b33, b34, b35, b36, b37, b38, b39, b40, b41, b42, b43, b44, b45, b46, b47, b48, b49, b50, b51, b52, b53, b54, b55, b56, b57, b58, b59, b60, b61, b62, b63, b64, b65], by: b1}
  - {at: 30s, do: admit, bolts: [b66, b67], by: b1}
  - {at: 50s, do: make-token, on: b1, as: many, hostnames: "*.b3.example.com", uses: 50}
  - {at: 60s, do: drain, on: b3, bolt: b3, to: b66}
  - {at: 70s, do: enroll-with, enrollment_token: many, hostname: one.b3.example.com, via: b1}
  - {at: 70s, do: enroll-with, enrollment_token: many, hostname: two.b3.example.com, via: b1}
  - {at: 2m, do: drain, on: b3, bolt: b3, to: b67}
  - {at: 150s, do: enroll-with, enrollment_token: many, hostname: one.b3.example.com, via: b1}
  - {at: 3m, do: drain-order, on: b3, bolt: b3, order: activate}
  - {at: 190s, do: enroll-with, enrollment_token: many, hostname: two.b3.example.com, via: b3}
expect:
  - finally: {on: b66, serves: 2}
  - finally: {envoy: one.b3.example.com, refused: [IDENTITY_CONFLICT]}
  - finally: {envoy: two.b3.example.com, refused: [IDENTITY_CONFLICT]}
