# Bugs to which an outcome objects. The scenarios of scenarios/outcomes name them.
outcomes:
  result-hides-failures:
    bug: The result of a rollout counts tolerated failures as machines that were off.
    about: rollouts
    in: src/core/rooms/policy/rollouts/tally.ts
    replace: 'counts[wrong === "silent" ? "silent" : "failed"]++;'
    with: counts.off++;
  nobody-gives-way:
    bug: No dead machine makes room for a new one.
    about: scaling
    in: src/core/rooms/fleet/envoys/ephemeral/giving-way.ts
    replace: if (giveWay(room, helps, null, ctx)) return null;
    with: ""
  aggregate-skips-stale-bolts:
    bug: An aggregate license leaves out bolts that are stale, so each side of a split can fill the whole license.
    about: enrollment
    in: src/core/rooms/fleet/license/licensing.ts
    replace: const others = reports.filter(({ id }) => id !== world.self);
    with: const others = reports.filter(({ id, marks }) => id !== world.self && !marks.includes("stale"));
  promote-ignores-witnesses:
    bug: A standby that alone is cut off from its primary is promoted, although other bolts are linked to that.
    about: standby
    in: src/core/rooms/spanner/membership/promote.ts
    replace: id === target && linkUp),
    with: id === target && linkUp === null),
  every-machine-failed-before:
    bug: Every machine is taken for one that was failing before the version.
    about: rollouts
    in: src/core/rooms/policy/rollouts/watch.ts
    replace: return watch.before === "failing" && (watch.baseline === null
    with: return (watch.baseline === null
  newcomer-gets-no-base:
    bug: A machine that enrolls during a rollout gets nothing until its wave.
    about: scaling
    in: src/core/rooms/policy/rollouts/offer.ts
    replace: if (base === null || (holdsMoreThan(
    with: if (base === null || details.fingerprint === "" || (holdsMoreThan(
  lonely-bolt-serves-nobody:
    bug: A member that has no link to another tells its machines to wait.
    about: trouble
    in: src/core/rooms/fleet/envoys/check-in/decision.ts
    replace: const isUsual = !isChanging(room, envoy) &&
    with: if (world.phase === "member" && world.links.size === 0) return wait(refusals.busy, 5_000); const isUsual = !isChanging(room, envoy) &&
  nobody-is-adopted:
    bug: No bolt adopts the machines of one that is declared dead.
    about: standby
    in: src/core/rooms/fleet/envoys/check-in/decision.ts
    replace: isAdopting(world) && isLost(view, owner)
    with: "false"
  moved-machine-waits:
    bug: A machine that was moved is told to wait at its new bolt.
    about: fleet
    in: src/core/rooms/fleet/envoys/check-in/decision.ts
    replace: 'if (answer !== "placed") return { type: "write", record, answer };'
    with: 'if (answer !== "placed") return held.generation > 1 ? wait(refusals.busy, 5_000) : { type: "write", record, answer };'
