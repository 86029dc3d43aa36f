name: three restored standalone servers get into a spanner
about: >-
  The first has lost a version, and publishes. The second has lost one too, and accepts that. The third has lost none,
  and remembers across its restart that its machine has said so.
rules: [BK-105]
bolts: {count: 3, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}, b2: {standalone: true}, b3: {standalone: true}}}
settle: 1m
steps:
  - {at: 10s, do: enroll, on: [b1, b2, b3], hostname: "web.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: first}
  - {at: 20s, do: publish, on: b2, says: second}
  - {at: 20s, do: publish, on: b3, says: third}
  - {at: 40s, do: backup, bolt: b1, as: night}
  - {at: 40s, do: backup, bolt: b2, as: night}
  - {at: 40s, do: backup, bolt: b3, as: night}
  - {at: 50s, do: publish, on: b1, says: lost}
  - {at: 50s, do: publish, on: b2, says: gone}
  - {at: 80s, do: restore, bolt: b1, backup: night}
  - {at: 80s, do: restore, bolt: b2, backup: night}
  - {at: 80s, do: restore, bolt: b3, backup: night}
  - {at: 120s, do: grow, bolt: b1}
  - {at: 120001ms, id: unheard, do: found, on: b1}
  - {at: 140s, do: publish, on: b1, says: again}
  - {at: 141s, id: published, do: found, on: b1}
  - {at: 150s, do: invite, on: b1, as: second}
  - {at: 150s, do: invite, on: b1, as: third}
  - {at: 150s, do: grow, bolt: b2}
  - {at: 170s, id: ahead, do: join, bolt: b2, with: second}
  - {at: 171s, id: accept, do: accept-loss, on: b2}
  - {at: 172s, fault: restart, bolt: b2}
  - {at: 173s, id: accepted, do: join, bolt: b2, with: second}
  - {at: 180s, do: grow, bolt: b3}
  - {at: 180001ms, id: harmless, do: join, bolt: b3, with: third}
expect:
  - {finally: {answer: unheard, is: [MACHINES_AHEAD]}}
  - {finally: {answer: published, is: [founded]}}
  - {finally: {answer: ahead, is: [MACHINES_AHEAD]}}
  - {finally: {answer: accept, is: [loss-accepted]}}
  - {finally: {answer: accepted, is: [joined]}}
  - {finally: {answer: harmless, is: [joined]}}
  - {finally: {version: again}}
