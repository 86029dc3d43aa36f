name: an agent that is put back to before it enrolled
about: A random scenario in which the bolts are right, although an oracle could easily hold it against them.
seed: 87003790
catches: pin-skips-successor
bolts: {count: 5, tier1: 5s, tier2: 1m, checkin: 10s, each: {}}
allow_refusals: true
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 2s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 30s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}
  - {at: 31s, do: enroll, on: b2, envoys: 2, hostname: "web{n}.b2.example.com"}
  - {at: 32s, do: enroll, on: b3, envoys: 2, hostname: "web{n}.b3.example.com"}
  - {at: 1m, fault: partition, groups: [[b1, b4], [b2, b3, b5]], until: 1m53s699ms}
  - {at: 1m2s, do: enroll, on: b2, envoys: 2, hostname: "at62000-{n}.b1.example.com"}
  - {at: 1m2s636ms, do: take-out, on: b2, envoy: web1.b3.example.com}
  - {at: 1m3s561ms, fault: disk-full, bolt: b2, until: 2m}
  - {at: 1m10s561ms, do: edit, envoys: "*"}
  - {at: 1m11s719ms, do: drain, on: b2, bolt: b1, rate: 50, to: b2}
  - {at: 1m11s937ms, do: drain, on: b3, bolt: b1, rate: 1, to: b2}
  - {at: 1m18s6ms, fault: keep-image, bolt: b3, as: b3-at-255820}
  - {at: 1m35s148ms, do: drain-order, on: b3, bolt: b1, order: activate}
  - {at: 1m35s362ms, do: drain-order, on: b2, bolt: b1, order: resume}
  - {at: 1m45s707ms, fault: agent-keep-image, envoys: "*", as: agents-at-255636}
  - {at: 2m22s937ms, do: pin, on: b2, hostname: web2.b2.example.com, to: b1}
  - {at: 2m24s121ms, do: pin, on: b2, hostname: web1.b1.example.com, to: b2}
  - {at: 2m24s935ms, fault: resource-fails, envoys: "*", resource: file /etc/scenario, until: 3m1s182ms}
  - {at: 2m25s938ms, do: publish, on: b2, says: at 2m25s938ms}
  - {at: 2m34s938ms, do: leave, bolt: b2, successor: b4}
  - {at: 2m35s99ms, do: drain, on: b4, bolt: b4}
  - {at: 2m50s41ms, do: admit, bolts: b4, by: b1}
  - {at: 2m50s99ms, fault: loss, share: 24%, until: 2m52s527ms}
  - {at: 2m50s176ms, do: rebalance, on: b3}
  - {at: 2m57s176ms, fault: pause, bolt: b1, until: 3m48s766ms}
  - {at: 2m57s946ms, do: drain, on: b1, bolt: b3, rate: 50}
  - {at: 3m946ms, do: publish, on: b3, says: at 3m946ms}
  - {at: 3m2s296ms, fault: clock-jump, bolt: b1, by: 1d}
  - {at: 3m13s296ms, fault: lost-answer, envoys: "*", until: 3m50s408ms, says: policy}
  - {at: 3m13s791ms, fault: pause, bolt: b3, until: 3m50s169ms}
  - {at: 3m30s791ms, do: push, on: b1, envoys: "*"}
  - {at: 3m30s851ms, fault: partition, groups: [[b2, b5], [b1, b3, b4]], until: 4m56s81ms}
  - {at: 3m42s851ms, do: rollback, on: b3, version: "2", push: true}
  - {at: 3m43s309ms, do: publish, on: b3, says: at 3m43s309ms}
  - {at: 3m50s309ms, fault: isolate, bolts: b1, until: 5m16s314ms}
  - {at: 3m59s309ms, fault: agent-crash, envoys: web2.b1.example.com, until: 5m17s295ms}
  - {at: 4m9s309ms, do: rebalance, on: b3}
  - {at: 4m10s579ms, do: compare-answers, on: b1, source: fanout}
  - {at: 4m11s89ms, do: reassign, on: b1, envoy: at62000-2.b1.example.com, from: b1, to: b3}
  - {at: 4m11s594ms, do: enroll, on: b3, envoys: 1, hostname: "at251594-{n}.b3.example.com"}
  - {at: 4m12s485ms, do: publish, on: b1, says: at 4m12s485ms}
  - {at: 4m12s636ms, fault: agent-crash, envoys: "*", until: 5m14s641ms}
  - {at: 4m15s636ms, fault: agent-old-image, envoys: "*", copy: agents-at-255636}
  - {at: 4m15s820ms, fault: old-image, bolt: b3, image: b3-at-255820}
  - {at: 4m30s280ms, do: leave, bolt: b4}
  - {at: 5m41s820ms, do: publish, on: b1, says: at 5m41s820ms}
  - {at: 5m48s820ms, do: push, on: b1, envoys: "*"}
  - {at: 5m56s820ms, do: rebalance, on: b3}
  - {at: 5m57s820ms, fault: one-way, from: b1, to: b3, until: 6m4s977ms}
  - {at: 5m57s931ms, fault: agent-deaf, envoys: "*.b2.example.com", until: 6m22s}
  - {at: 5m58s789ms, do: compare-answers, on: b3, source: local}
  - {at: 6m4s789ms, fault: loss, share: 7%, until: 6m22s}
  - {at: 6m6s9ms, do: enroll, on: b1, envoys: 1, hostname: "at366009-{n}.b3.example.com"}
  - {at: 6m32s, do: admit, bolts: b4, by: b1}
  - {at: 6m52s, do: remove, on: b1, bolt: b2, recovery: true}
  - {at: 6m52s, do: leave, bolt: b4}
  - {at: 7m22s, do: drain-order, on: b1, bolt: b1, order: activate}
  - {at: 7m22s, fault: stop, bolt: b2}
  - {at: 7m22s, do: drain-order, on: b1, bolt: b3, order: activate}
