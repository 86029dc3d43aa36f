/** An agent on its state directory: a disk that takes nothing, and a process that dies in the midst of a run. */
import { existsSync, mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { startAgent } from "../../../../src/programs/agent/running-agent.ts";
import type { BoltResponse } from "../../../../src/programs/agent/agent-process.ts";
import { statusText } from "../../../../src/programs/agent/status.ts";
import type { StateDir } from "../../../../src/programs/agent/state-dir.ts";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import { encodeCatalog } from "../../../../src/core/policy/codec.ts";
import { catalogFingerprint } from "../../../../src/core/policy/live.ts";
import { createLoggers } from "../../../../src/adapters/os/log.ts";
import { encodeAgentReply } from "../../../../src/core/wire/agent-frames.ts";
import { signFallback } from "../../../../src/core/wire/statements.ts";
import { createEd25519 } from "../../../../src/adapters/crypto/ed25519.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import { a, applyIn } from "../../../support/apply-catalog.ts";
import { counts } from "../../../support/agent-harness.ts";
import { enrolledState, owner } from "../../../support/enrolled-state.ts";
import { genesis } from "../../../support/peer-ends.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const log = createLoggers({ level: "error", format: "json" }).of("agent");
const enrolled = (): StateDir => enrolledState(join(tempFolder(), "state"));

test("AG-19 T52 an agent goes on although it cannot write down how often and to whom it may come", async () => {
  const state = enrolled();
  const fallback = signFallback({ genesis, issuer: owner.id, rank: 1, endpoints: [] }, owner);
  let asked = 0;
  const failed: Error[] = [];
  const ask = (): Promise<{ readonly ok: true; readonly reply: Uint8Array }> => {
    // Nothing can be put in their place from now on.
    rmSync(join(state.folder, "place"), { recursive: true });
    for (const name of ["cadence", "place"]) mkdirSync(join(state.folder, name, "x"), { recursive: true });
    const told = {
      type: "same",
      nextMs: 60_000 + ++asked,
      spreadMs: 10_000,
      fallback,
      wantsRun: false,
      push: 0,
    } as const;
    return Promise.resolve({ ok: true, reply: encodeAgentReply(told) });
  };
  const life = startAgent({
    state,
    log,
    enrollment: null,
    isOnce: true,
    openConnections: () => ({ send: ask, close: () => undefined }),
    apply: () => Promise.reject(new Error("there is nothing to apply")),
    onStep: () => undefined,
    onApplied: () => undefined,
    onFailed: (caught) => void failed.push(caught),
  });
  await expect.poll(() => asked).toBe(1);
  life.process.onPush();
  await expect.poll(() => asked + failed.length).toBe(2);
  await life.stop();
  expect(failed).toEqual([]);
});

test("SK-5 vigo status says that the policy is too new, until a bolt serves one that can be read", async () => {
  const state = enrolled();
  const held = { fingerprint: "", bytes: encodeCatalog([]) };
  state.saveWork({ policy: { version: 1, catalog: held }, queue: [], last: null });
  const served = { nextMs: 60_000, spreadMs: 1, fallback: null, wantsRun: false, push: 0 } as const;
  const unreadable = { fingerprint: "2".repeat(32), bytes: Uint8Array.of(1, 99) };
  const answers: AgentReply[] = [
    { type: "policy", version: 2, catalog: unreadable, ...served },
    { type: "same", ...served },
  ];
  const life = startAgent({
    state,
    log,
    enrollment: null,
    isOnce: true,
    openConnections: () => ({
      send: () => Promise.resolve({ ok: true, reply: encodeAgentReply(answers.shift() ?? { type: "noted", last: 1 }) }),
      close: () => undefined,
    }),
    apply: () => new Promise(() => undefined),
    onStep: () => undefined,
    onApplied: () => undefined,
    onFailed: () => undefined,
  });
  const said = (): string => statusText(state, "table");
  await expect.poll(said).toMatch(/^refused: +POLICY_TOO_NEW: .* version 2 .*$/mu);
  expect(said()).toMatch(/^policy: +version 1,/mu);
  life.process.onPush();
  await expect.poll(said).not.toContain("refused:");
});

test("SC-11 a run hides the secrets that an earlier release has left in its catalog, and those of later ones", async () => {
  const state = enrolled();
  const catalogWith = (secret: string) => {
    const bytes = encodeCatalog([a("command", { secrets: [secret] })]);
    return { bytes, fingerprint: catalogFingerprint(bytes) };
  };
  state.saveWork({ policy: { version: 1, catalog: catalogWith("first-zebra") }, queue: [], last: null });
  const served = { nextMs: 60_000, spreadMs: 1, fallback: null, wantsRun: false, push: 0 } as const;
  const reply = encodeAgentReply({ type: "policy", version: 2, catalog: catalogWith("second-otter"), ...served });
  startAgent({
    state,
    log,
    enrollment: null,
    isOnce: true,
    openConnections: () => ({ send: async () => ({ ok: true, reply }), close: () => undefined }),
    apply: () => new Promise(() => undefined),
    onStep: () => undefined,
    onApplied: () => undefined,
    onFailed: () => undefined,
  });
  await expect.poll(() => state.loadWork()?.policy?.version).toBe(2);
  const tell = a("command", { run: "echo first-zebra and second-otter; false" });
  const { outcomes } = await applyIn(tempFolder(), [tell], { stateFolder: state.folder });
  expect(outcomes[0]?.detail).toContain("(secret) and (secret)");
  const path = join(state.folder, "former-secrets");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  // A copy of the disk that becomes another machine keeps them no more than it keeps the catalog.
  state.replaceIdentity(state.openKey(createEd25519()), required(state.loadPlace(), "it is enrolled"));
  expect(existsSync(path)).toBe(false);
});

test("EV-15 a process that dies in a run leaves word of it, and the next one waits for its bolt", async () => {
  const state = enrolled();
  const catalog = { fingerprint: "", bytes: Uint8Array.of(1) };
  state.saveWork({ policy: { version: 1, catalog }, queue: [], last: null });
  const same = { type: "same", nextMs: 60_000, spreadMs: 1, fallback: null, wantsRun: false, push: 0 } as const;
  /** The steps of a process that never ends its run. Its bolt is there once the process rests. */
  const lives = async (): Promise<string> => {
    const steps: string[] = [];
    const ask = (): Promise<BoltResponse> => {
      steps.push("asks");
      if (steps.length === 1) return Promise.resolve({ ok: false, why: "unreachable", detail: "it is away" });
      return Promise.resolve({ ok: true, reply: encodeAgentReply(same) });
    };
    const life = startAgent({
      state,
      log,
      enrollment: null,
      isOnce: true,
      openConnections: () => ({ send: ask, close: () => undefined }),
      apply: () => {
        steps.push(`applies after ${state.loadUnfinished()}`);
        return new Promise(() => undefined);
      },
      onStep: () => undefined,
      onApplied: () => undefined,
      onFailed: () => undefined,
    });
    await expect.poll(() => steps.length > 1 || life.process.isSettled()).toBe(true);
    if (steps.length === 1) life.process.onPush();
    await expect.poll(() => steps.at(-1)).toMatch(/^applies/u);
    return steps.join(", ");
  };
  expect(await lives()).toBe("asks, applies after 1");
  expect(await lives()).toBe("asks, asks, applies after 2");
  // A disk that takes no word of it, or gives none back, keeps no agent from starting.
  state.saveUnfinished(0);
  mkdirSync(join(state.folder, "unfinished", "x"), { recursive: true });
  expect(await lives()).toBe("asks, applies after 0");
});

test("EV-15 a run that ends during an orderly stop leaves no word of a crash", async () => {
  const state = enrolled();
  const catalog = { fingerprint: "", bytes: encodeCatalog([]) };
  state.saveWork({ policy: { version: 1, catalog }, queue: [], last: null });
  const times = { startedMs: 5, tookMs: 6 };
  const run = { fingerprint: "ab".repeat(16), policyVersion: 1, ...times, ...counts(0), outcomes: [], error: null };
  let endRun = (): void => undefined;
  const ended = new Promise<void>((resolve) => (endRun = resolve));
  const { process } = startAgent({
    state,
    log,
    enrollment: null,
    isOnce: true,
    openConnections: () => ({ send: async () => ({ ok: false, why: "unreachable", detail: "" }), close: () => {} }),
    apply: ({ trigger }) => ended.then(() => ({ applied: { ...run, trigger }, endsAgent: false })),
    onStep: () => undefined,
    onApplied: () => undefined,
    onFailed: () => undefined,
  });
  await expect.poll(() => state.loadUnfinished()).toBe(1);
  const stopped = process.stop();
  endRun();
  await stopped;
  expect(state.loadUnfinished()).toBe(0);
});

test("the status names the version that runs after the guard has taken one back", () => {
  const state = enrolled();
  const bytes = encodeCatalog([]);
  const catalog = { bytes, fingerprint: catalogFingerprint(bytes) };
  const terms = { since: 3, silenceMs: 5_000, unheardMs: 0, trials: 0, why: "", sickBefore: [], isSigned: false };
  const statusIn = (phase: "proven" | "refusing"): string => {
    const guard = { ...terms, isLate: false, phase, fingerprint: catalog.fingerprint, before: { version: 2, catalog } };
    state.saveWork({ policy: { version: 3, catalog }, queue: [], last: null, guard });
    return statusText(state, "table");
  };
  expect(statusIn("proven")).toMatch(/policy: +version 3, catalog/u);
  expect(statusIn("refusing")).toMatch(/policy: +version 2, since version 3 was taken back/u);
});
