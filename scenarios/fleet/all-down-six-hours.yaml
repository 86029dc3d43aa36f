name: every server is off for six hours
about: Agents never give up. All are served again after hours without any server.
rules: [EV-4]
settle: 30m
bolts: {count: 3, tier1: 30s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 60s, do: enroll, on: [b1, b2, b3], envoys: 10, hostname: "web{n}.{name}.example.com"}
  - {at: 10m, fault: power-cut, bolt: b1, until: 6h10m}
  - {at: 10m, fault: power-cut, bolt: b2, until: 6h11m}
  - {at: 10m, fault: power-cut, bolt: b3, until: 6h12m}
expect:
  - {at: 9m, expect: {that: every envoy served}}
  - {at: 6h20m, expect: {on: b1, counts: {offline: 0}}}
  - {at: 6h20m, expect: {that: every envoy served}}
  - {finally: {on: b2, counts: {offline: 0}}}
