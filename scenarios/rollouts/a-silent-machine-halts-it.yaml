name: a machine that falls silent halts the rollout, also after its bolt has restarted
about: The version cuts its first machine off before that has reported anything. Its bolt has on disk whom it gave the version.
bolts: {count: 3, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}
  - {at: 10s, do: enroll, on: [b1, b2, b3], envoys: 4, hostname: "web{n}.{name}.example.com"}
  - {at: 20s, do: publish, on: b1, says: old}
  - {at: 60s, do: publish, on: b1, says: firewall, plan: {waves: [{match: [web1.b2.example.com]}, rest]}, harm: {does: cuts-off}}
  - {at: 72s, fault: restart, bolt: b2}
expect:
  - {always: {version: firewall, at_most: 1}}
  - {finally: {harmed: cuts-off, exactly: 1}}
  - {finally: {on: b3, rollout: halted, wave: 1}}
