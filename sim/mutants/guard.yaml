# Bugs of the machine's own guard.
guard:
  guard-is-not-given:
    bug: A bolt gives the candidate of a rollout without putting the machine under its guard.
    about: guard
    in: src/core/rooms/policy/rollouts/offer.ts
    replace: "return { ...offer, guard: { silenceMs, base } };"
    with: return offer;
  guard-does-not-wait:
    bug: A machine goes back as soon as no bolt answers, without waiting for the plan's time.
    about: guard
    in: src/core/agent/guard.ts
    replace: let waitMs = silenceMs;
    with: let waitMs = 0;
  health-is-ignored:
    bug: A machine keeps a version although its test of health fails.
    about: guard
    in: src/core/agent/guard.ts
    replace: sick !== undefined &&
    with: sick !== undefined && trials < 0 &&
  abort-undoes-nothing:
    bug: After an abort, what the version added stays on the machine.
    about: guard
    in: src/core/agent/guard.ts
    replace: 'return new Guard({ ...old, fingerprint, phase: "aborted" }, false);'
    with: return null;
