name: dead bolts take orders along
about: America is cut off, and b3 takes four orders there before it dies. b4 has them too, and passes them on if it lives until the cut ends.
extends: fleet.yaml
steps:
  - {at: 9m, fault: partition, groups: [[b1, b2, b5], [b3, b4]], until: 15m}
  # One other bolt confirms these two.
  - {at: 10m, id: new, do: publish, on: b3, says: new}
  - {at: 10m, do: pin, on: b3, hostname: db1.example.com, to: b1}
  # These two need every member, so they exit with 3.
  - {at: 10m, do: freeze, on: b3, pattern: "web1.*"}
  - {at: 10m, do: take-out, on: b3, envoy: web2.b3.example.com}
  - {at: 12m, fault: power-cut, bolt: b3}
  - {at: 16m, fault: crash, bolt: b4}
  - {at: 20m, do: takeover, on: b1, bolt: b3}
  - {at: 20m, do: takeover, on: b1, bolt: b4}
expect:
  - {at: 11m, expect: {answer: new, is: [published]}}
settle: 20m
