/** The steps of scenario files that bring machines into the fleet, rename them and take them out. */
import { z } from "zod";
import { micros } from "../../../src/core/kernel/time.ts";
import { name, names, perMillion, span } from "../fields.ts";
import { typed, type Simulator } from "./operator.ts";
import { serverSteps } from "./server-steps.ts";
import { hosts, numbered, on, site, stepKind } from "./step.ts";
import { tokenSteps } from "./token-steps.ts";

/** The most hostnames of one step. */
export const hostnamesMax = 1_000;

/** Time for a new machine to make its first run. */
const firstRunUs = 10_000_000;

function switchOffSoon(simulator: Simulator, hostnames: readonly string[]): void {
  if (hostnames.length === 0) return;
  simulator.after(firstRunUs, () => {
    const at = micros(simulator.world.loop.nowUs);
    const enrolling = new Set(simulator.world.envoys.flatMap((one) => (one.servedMs === null ? one.hostname : [])));
    for (const envoys of hostnames) if (!enrolling.has(envoys)) simulator.cause({ at, fault: "agent-crash", envoys });
    switchOffSoon(
      simulator,
      hostnames.filter((hostname) => enrolling.has(hostname)),
    );
  });
}

export const enrollmentSteps = [
  stepKind("enroll", {
    about: "New agents start and enroll, with a token of the bolt that they ask.",
    fields: {
      on: names("The bolt that makes the token and is asked first; several take turns."),
      envoys: z.number().int().min(1).max(100_000).default(1).describe("How many agents start at each."),
      hostname: z.string().max(300).describe("The hostname of each; {n} counts from 1, {name} is the bolt's name."),
      apart: span("0s", "1h").prefault("1s").describe("The time between one bolt and the next."),
      token_for: z
        .string()
        .max(300)
        .optional()
        .describe("Hostnames the token lets in, a pattern; `hostname` unless given."),
      beside: name("The bolt whose side of the network the agents are on; `on` unless given.").optional(),
      site,
      off: perMillion.optional().describe("The share of them that are switched off soon after they have enrolled."),
    },
    answers: ["token-created"],
    play: (step, operator) => {
      const offAtFirst = (bolts: number): number => Math.round((bolts * step.envoys * (step.off ?? 0)) / 1_000_000);
      const enrollAt = (bolt: string, place: number): void => {
        const hostname = step.hostname.replaceAll("{name}", bolt);
        operator.createToken(bolt, step.token_for ?? numbered(hostname, "*"), step.envoys, {
          id: step.id,
          onResult: (token) => {
            for (let number = 1; number <= step.envoys; number++)
              token.enroll(numbered(hostname, number), step.site ?? step.beside ?? bolt);
            const simulator = operator.simulator?.();
            const off = offAtFirst(place + 1) - offAtFirst(place);
            const numbers = Array.from({ length: off }, (_, at) => Math.ceil(((at + 1) * step.envoys) / off));
            if (simulator !== undefined)
              switchOffSoon(
                simulator,
                numbers.map((number) => numbered(hostname, number)),
              );
          },
        });
      };
      for (const [at, bolt] of step.on.entries()) {
        if (at === 0) enrollAt(bolt, at);
        else operator.after(at * step.apart, () => enrollAt(bolt, at));
      }
    },
  }),
  stepKind("enroll-hosts", {
    about: "New agents with these hostnames start and enroll, with a token of the bolt that they ask.",
    fields: {
      on: name("The bolt that makes the token and is asked first."),
      hostnames: z.array(z.string().max(253)).min(1).max(hostnamesMax).describe("One for each agent."),
      site,
    },
    answers: ["token-created"],
    play: (step, operator) =>
      operator.createToken(step.on, "*", step.hostnames.length, {
        id: step.id,
        onResult: (token) => step.hostnames.forEach((hostname) => token.enroll(hostname, step.site ?? step.on)),
      }),
  }),
  stepKind("rename", {
    about: "Agents are stopped, ask for other hostnames as `vigo rename` does, and are started again.",
    fields: {
      on: name("The bolt that makes the token."),
      envoys: hosts,
      to: z.string().max(300).describe("The new hostname of each; {n} counts from 1."),
      token_for: z.string().max(300).optional().describe("Hostnames the token is for, a pattern; `to` unless given."),
    },
    answers: ["token-created"],
    play: (step, operator) => {
      const machines = operator.machines(step.envoys);
      operator.createToken(step.on, step.token_for ?? numbered(step.to, "*"), Math.max(1, machines.length), {
        id: step.id,
        onResult: (token) => machines.forEach((machine, at) => token.rename(machine, numbered(step.to, at + 1))),
      });
    },
  }),
  stepKind("take-out", {
    about: "An operator takes an envoy out of the fleet.",
    fields: {
      on,
      envoy: z.string().max(300).describe("Its hostname."),
      replace: z.boolean().default(false).describe("Another key is to come in its place."),
      by_key: z.boolean().default(false).describe("Names the machine by its key; only in the simulator."),
    },
    answers: ["taken-out"],
    play: (step, operator) => {
      const kind = step.replace ? "replace" : "remove";
      const [machine] = step.by_key ? (operator.simulator?.().machines(step.envoy) ?? []) : [];
      operator.give(step.on, step.id, {
        request: { type: "take-out", envoy: machine?.id ?? step.envoy, kind, dryRun: false },
        command: typed(`envoys ${kind}`, {}, step.envoy),
      });
    },
  }),
  stepKind("admit-envoy", {
    about: "An operator admits a machine that the last fleet of its removed bolt lacks.",
    fields: {
      on,
      envoy: z.string().max(300).describe("Its hostname."),
    },
    answers: ["envoy-admitted"],
    play: (step, operator) =>
      operator.give(step.on, step.id, {
        request: { type: "envoy-admit", envoy: step.envoy, dryRun: false },
        command: typed("envoys admit", {}, step.envoy),
      }),
  }),
  stepKind("list-expected", {
    about: "An operator lists the machines that have enrolled or moved, and not checked in.",
    fields: { on },
    answers: ["expected"],
    play: (step, operator) =>
      operator.give(step.on, step.id, { request: { type: "expected" }, command: ["envoys", "expected"] }),
  }),
  ...tokenSteps,
  ...serverSteps,
] as const;
