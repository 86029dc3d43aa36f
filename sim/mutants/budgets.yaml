# Bugs by which a rollout or a restored bolt goes on where it has to stop, or keeps quiet about a machine.
budgets:
  budget-counted-per-bolt:
    bug: Each bolt counts only its own suspects, so the rollout does not pause.
    in: src/core/rooms/policy/rollouts/gate.ts
    replace: suspicions.find((suspicion) => suspectCount(scene, suspicion) >
    with: suspicions.find((suspicion) => scene.room.state.ownSuspects[suspicion].length >
  good-run-clears-count-of-failures:
    bug: A good run resets the count of failures, so a third one never halts.
    in: src/core/rooms/policy/rollouts/transitions.ts
    replace: "spells: past.spells + 1"
    with: "spells: 1"
  finish-omits-silenced-machines:
    bug: A finished rollout does not name the machines that fell silent within the budget.
    in: src/core/rooms/policy/rollouts/left-out.ts
    replace: "if (machine.isOffline || isAway(watch)) return"
    with: 'if (troubleOf(watch) === "silent") return'
  newcomer-goes-with-its-wave:
    bug: A machine that enrolls during a rollout gets the candidate with the wave of its name.
    in: src/core/rooms/policy/rollouts/tally.ts
    replace: else if (isNewcomer) tally.newcomers.push(envoy);
    with: ""
    and:
      - in: src/core/rooms/policy/rollouts/offer.ts
        replace: "isNewcomer(scene, machine, details) ? rollout.lastWave : rollout.waveOf(machine.hostname);"
        with: rollout.waveOf(machine.hostname);
  rollout-never-pauses:
    bug: No number of suspect machines pauses a rollout.
    in: src/core/rooms/policy/rollouts/gate.ts
    replace: if (!scene.rollout.hasBudgets) return undefined;
    with: return undefined;
  pause-is-only-shown:
    bug: The status shows a pause, and the waves go on.
    in: src/core/rooms/policy/rollouts/gate.ts
    replace: if (overBudget(scene) === undefined) return
    with: return
  one-good-run-ends-suspicion:
    bug: A machine that has failed leaves the budget with its next good run.
    in: src/core/rooms/policy/rollouts/judging.ts
    replace: ">= recoveryCheckins * world.config.checkinUs"
    with: ">= 0"
  lasting-failure-halts-late:
    bug: A failure has to last twice as long before it halts.
    in: src/core/rooms/policy/rollouts/suspects.ts
    replace: heardUs > (budgets.lastingCheckins - 1) *
    with: heardUs > 2 * budgets.lastingCheckins *
  small-wave-gets-budgets:
    bug: The machines of a small wave are not early.
    in: src/core/rooms/policy/rollouts/suspects.ts
    replace: "< budgets.smallWave"
    with: "< 0"
  too-much-silence-never-halts:
    bug: A rollout stays paused while too many machines are silent, and never halts.
    in: src/core/rooms/policy/rollouts/silence.ts
    replace: lasting.slice(0, Math.max(0, most))
    with: lasting.slice(0, 0)
  finish-omits-failing-machines:
    bug: A finished rollout does not name the machines that fail.
    in: src/core/rooms/policy/rollouts/left-out.ts
    replace: "failureOf(watch) !== null || troubleOf"
    with: "troubleOf"
restore:
  restored-bolt-does-not-hold-publish:
    bug: A restored bolt holds rollbacks and lets publishes through, which fork its log.
    in: src/core/rooms/restore/held-orders.ts
    replace: admin.rollback !== undefined
    with: admin.rollback === undefined
  restored-bolt-does-not-hold-drain:
    bug: A restored bolt begins a drain before its machines are back.
    in: src/core/rooms/restore/held-orders.ts
    replace: return admin.request.type === "start";
    with: return false;
  restored-bolt-waits-for-no-rows:
    bug: A restored bolt has caught up as soon as it has a stream.
    in: src/core/rooms/restore/restore.ts
    replace: world.waits.hasCaughtUp((bolt) => this.#hasRowsOf(bolt, world))
    with: world.links.size > 0
