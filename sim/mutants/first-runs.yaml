# Bugs in the quick repeats of a machine's first run.
first-runs:
  first-run-is-not-repeated:
    bug: "P3: after a failed first run, an agent waits for its interval."
    about: all
    in: src/core/agent/first-run.ts
    replace: "return hasRun || isSingleRun === true ? null : noRunYet;"
    with: return null;
  first-run-is-repeated-for-ever:
    bug: "P3: an agent repeats a failed first run every five seconds."
    about: all
    in: src/core/agent/first-run.ts
    replace: "repeatPausesMs[failures]"
    with: "repeatPausesMs[0]"
