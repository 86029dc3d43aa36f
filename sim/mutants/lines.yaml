# Bugs that only a slow or distant line shows. A test plays each in a scenario of scenarios/regions.
lines:
  standby-is-asked-file-by-file:
    bug: A publish asks the standby about one file at a time, and gives up after a fixed time.
    about: regions
    in: src/core/rooms/confirmation/rounds.ts
    replace: ".slice(asked.setback === null ? 0 : -polledMax);"
    with: .slice(-polledMax).slice(0, 1);
    and:
      - in: src/core/rooms/confirmation/confirmation.ts
        replace: if (asked.setback === null) this.#ask(wait, bolt, asked, ctx);
        with: if (asked.setback === null && toMs(ctx.world.now) < wait.untilMs) this.#ask(wait, bolt, asked, ctx);
      - in: src/core/rooms/confirmation/confirmation.ts
        replace: "patienceMs[needs] : transferLimits.stallMs"
        with: "patienceMs[needs] : transferLimits.stallMs / 3"
      - in: src/core/rooms/confirmation/rounds.ts
        replace: wait.untilMs = prolonged(wait.untilMs, bytes, toMs(now));
        with: void prolonged(wait.untilMs, bytes, toMs(now));
  fetch-starts-over:
    bug: After a break, a bolt fetches a file from its first part again.
    about: regions
    in: src/core/rooms/policy/policy/fetch-files.ts
    replace: fetch.asked = fetch.written;
    with: fetch.asked = fetch.written = 0;
  no-patience-after-a-break:
    bug: After a short break, a bolt gives a file up and serves its version, so its machines fetch it elsewhere.
    about: regions
    in: src/core/rooms/policy/policy/fetch-files.ts
    replace: 'files.patience = { cause: "break", until: after(why === "late" ? partAt : ctx.world.now, stallTime) };'
    with: files.patience = null;
  slow-part-fails-its-file:
    bug: An agent gives a file up when one part takes ten seconds, although its bytes come.
    about: regions
    in: src/core/agent/downloads.ts
    replace: job.open--;
    with: >-
      job.open--;
      if (this.#ports.nowMs() - asked.askedMs > 10_000) outcome = { type: "refused", refusal: sourceUnreachable("late") };
  only-whole-messages-are-life:
    bug: A bolt closes a stream as silent when the reply to a transfer is not whole within three seconds.
    about: regions
    in: src/core/driver/driver.ts
    replace: if ("bolt" in to) return ports.net.call(to.bolt, frame, timeout, done, isTransfer);
    with: >-
      const askedAt = ports.clock.now();
      if ("bolt" in to) return ports.net.call(to.bolt, frame, timeout, (outcome) => {
      if (!outcome.ok || ports.clock.now() - askedAt < 3_000_000) return done(outcome);
      ports.net.hangUp?.(to.bolt, "no answer to keepalive");
      done({ ok: false, why: "late", perhapsDone: true }); }, isTransfer);
