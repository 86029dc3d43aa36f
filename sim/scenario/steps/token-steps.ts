/** The steps of scenario files that keep an enrollment token under a name, and use, list or revoke it later. */
import { z } from "zod";
import {
  enrollmentTokenId,
  type BoltEndpoint,
  type SignedEnrollmentToken,
} from "../../../src/core/fleet-model/statement.ts";
import { toMs } from "../../../src/core/kernel/time.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import { enrollmentTokenLimits } from "../../../src/core/protocol/enrollment-tokens.ts";
import { name, names, span } from "../fields.ts";
import { endpointOf, renameSettings } from "./agent-settings.ts";
import type { Simulator } from "./operator.ts";
import { hosts, numbered, on, simulatedStep, stepKind, site } from "./step.ts";

interface KeptToken {
  readonly token: SignedEnrollmentToken;
  readonly endpoints: readonly BoltEndpoint[];
  /** The name of the server that made it. */
  readonly maker: string;
}

const keptTokens = (): Map<string, KeptToken> => new Map();
const notReal = "only the simulator keeps enrollment tokens by name";
/** The answer of a step whose token was never made. */
const noToken = "no token";

const tokenName = name("The name that make-token or renew-token gave the token.");
const via = names("The bolts that the agents ask, in turn; those in the token unless given.").optional();

export function keptToken(simulator: Simulator, named: string): SignedEnrollmentToken | undefined {
  return simulator.state(keptTokens).get(named)?.token;
}

/** Plays a step with its token, if there is one. */
function withToken<Step extends { readonly id?: string | undefined; readonly enrollment_token: string }>(
  play: (step: Step, simulator: Simulator, kept: KeptToken) => void,
): (step: Step, simulator: Simulator) => void {
  return (step, simulator) => {
    const kept = simulator.state(keptTokens).get(step.enrollment_token);
    if (kept === undefined) simulator.recordAnswer(step.id, noToken);
    else play(step, simulator, kept);
  };
}

function endpointsFor(kept: KeptToken, bolts: string[] | undefined, simulator: Simulator): readonly BoltEndpoint[] {
  return bolts?.map((bolt) => endpointOf(simulator.server(bolt))) ?? kept.endpoints;
}

function orderToken(
  step: { readonly on: string; readonly id?: string | undefined; readonly as: string },
  simulator: Simulator,
  request: AdminRequest,
): void {
  simulator.ask(step.on, step.id, request, (answer) => {
    if (answer.type !== "token-created" || answer.token === null) return;
    simulator.state(keptTokens).set(step.as, { token: answer.token, endpoints: answer.endpoints, maker: step.on });
  });
}

export const tokenSteps = [
  simulatedStep("make-token", {
    about: "An operator makes an enrollment token, and keeps it for later steps.",
    fields: {
      on,
      as: name("The name of the token."),
      hostnames: z
        .string()
        .max(300)
        .describe("The hostnames that it lets in, a pattern; with {id} its machines are ephemeral."),
      uses: z.number().int().min(0).max(1_000_000).default(1).describe("How many machines it lets in."),
      ttl: span(enrollmentTokenLimits.lifetime.min, enrollmentTokenLimits.lifetime.max)
        .prefault("1d")
        .describe("How long it lasts."),
    },
    answers: ["token-created"],
    notReal,
    play: (step, simulator) => {
      const terms = { pattern: step.hostnames, count: step.uses, ttlMs: toMs(step.ttl) };
      orderToken(step, simulator, { type: "token-create", ...terms, dryRun: false });
    },
  }),
  simulatedStep("renew-token", {
    about: "An operator renews a kept token on the same terms, and keeps the new one.",
    fields: { on, enrollment_token: tokenName, as: name("The name of the new token.") },
    answers: ["token-created"],
    notReal,
    play: withToken((step, simulator, { token }) => {
      const terms = { token: enrollmentTokenId(token), count: null, ttlMs: null };
      orderToken(step, simulator, { type: "token-renew", ...terms, dryRun: false });
    }),
  }),
  simulatedStep("enroll-with", {
    about: "New agents start and enroll with a kept token.",
    fields: {
      enrollment_token: tokenName,
      envoys: z.number().int().min(1).max(500).default(1).describe("How many agents start."),
      hostname: z
        .string()
        .max(300)
        .describe("The hostname of each; {n} counts from 1. Write {id} where the token gives it."),
      via,
      beside: name("The bolt whose side of the network they are on; the first one asked unless given.").optional(),
      site,
      clock: span().optional().describe("How far the clocks of the machines are ahead."),
      reinstalled: z.boolean().default(false).describe("The agents that had these hostnames end first."),
    },
    answers: [noToken],
    notReal,
    play: withToken((step, simulator, kept) => {
      const endpoints = endpointsFor(kept, step.via, simulator);
      for (let number = 1; number <= step.envoys; number++) {
        const hostname = numbered(step.hostname, number);
        if (step.reinstalled) for (const former of simulator.machines(hostname)) former.crash();
        simulator.enroll(
          { hostname, token: kept.token, endpoints },
          step.site ?? step.beside ?? step.via?.[0] ?? kept.maker,
        );
        if (step.clock !== undefined)
          for (const machine of simulator.machines(hostname)) machine.aheadMs = toMs(step.clock);
      }
    }),
  }),
  simulatedStep("enroll-again", {
    about: "Agents are stopped, enroll with the keys that they have as `vigo enroll --again` does, and are started.",
    fields: { enrollment_token: tokenName, envoys: hosts, via },
    notReal,
    play: withToken((step, simulator, kept) => {
      const endpoints = endpointsFor(kept, step.via, simulator);
      for (const machine of simulator.machines(step.envoys))
        simulator.enrollAgain(machine, { hostname: machine.hostname, token: kept.token, endpoints });
    }),
  }),
  simulatedStep("rename-with", {
    about: "As rename, with a kept token.",
    fields: {
      enrollment_token: tokenName,
      envoys: hosts,
      hostname: z.string().max(300).describe("The new hostname of each; {n} counts from 1."),
    },
    notReal,
    play: withToken((step, simulator, { token }) => {
      for (const [at, machine] of simulator.machines(step.envoys).entries()) {
        const settings = renameSettings(machine, numbered(step.hostname, at + 1), token);
        if (settings !== null) simulator.enrollAgain(machine, settings);
      }
    }),
  }),
  simulatedStep("revoke-token", {
    about: "An operator revokes an enrollment token.",
    fields: {
      on,
      enrollment_token: tokenName,
      by_text: z.boolean().default(false).describe("Gives the token's text, which works without its maker."),
      machines: z.boolean().default(false).describe("Also bans all machines of a token with {id}."),
      digits: z.number().int().min(1).max(64).default(64).describe("How much of its id is given, without the text."),
    },
    answers: ["token-revoked"],
    notReal,
    play: withToken((step, simulator, { token }) => {
      const id = enrollmentTokenId(token);
      const { issuer, pattern, count, expiresMs } = token.message;
      const named = step.by_text
        ? { token: id, terms: { id, issuer, pattern, count, expiresMs } }
        : { token: id.slice(0, step.digits), terms: null };
      simulator.ask(step.on, step.id, { type: "token-revoke", ...named, dryRun: false });
      if (step.machines) simulator.ask(step.on, undefined, { type: "envoy-ban", name: pattern, dryRun: false });
    }),
  }),
  simulatedStep("token-uses", {
    about: "An operator asks which envoys have enrolled with a token.",
    fields: { on, enrollment_token: tokenName },
    answers: ["token-envoys"],
    notReal,
    play: withToken((step, simulator, { token }) =>
      simulator.ask(step.on, step.id, { type: "token-envoys", token: enrollmentTokenId(token), after: "" }),
    ),
  }),
  stepKind("list-tokens", {
    about: "An operator lists the enrollment tokens.",
    fields: { on },
    answers: ["token-list"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "token-list" }, command: ["envoys", "token", "list"] }),
  }),
] as const;
