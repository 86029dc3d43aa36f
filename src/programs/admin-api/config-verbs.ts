/** The verbs about the fleet's policy: their inputs, routes and requests, which join the tables of all verbs. */
import { z } from "zod";
import type { ErrorCode } from "../../core/kernel/errors/catalog.ts";
import { Bug } from "../../core/kernel/assert.ts";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import { rowLimits } from "../../core/roster/row.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import { authorNeeded, type DryRunTarget } from "../../core/protocol/policy.ts";
import { dryRun, type Verb } from "./words.ts";

const message = z
  .string()
  .max(rowLimits.commentBytes)
  .refine((text) => Buffer.byteLength(text) <= rowLimits.commentBytes, `At most ${rowLimits.commentBytes} bytes.`)
  .default("")
  .describe("What the history says of it.");

const leaveBehind = z
  .boolean()
  .default(false)
  .describe("Publish although bolts are too old to read it: they and their machines keep the policy before.");

const version = z.string().min(1).max(64).describe("Its number, or the beginning of its row.");

const on = z
  .string()
  .min(1)
  .max(253)
  .optional()
  .describe("With dryRun: hostname or key of a machine whose agent is asked what it would change there.");

const tree = z
  .string()
  .regex(/^[0-9a-f]{8,64}$/u, "A digest has 8 to 64 hex digits.")
  .optional()
  .describe("The digest that a dry run told, or its beginning; another policy is refused with PLAN_CHANGED.");

const after = z
  .string()
  .max(64)
  .optional()
  .describe("`preview.after` of a dry run; refused when another version has come since.");

const force = z
  .boolean()
  .default(false)
  .describe("Although that undoes a rollback, or a version that stacks/ of this server does not know.");

const push = z.boolean().default(true).describe("Ask the machines that it changes to apply it now.");

export const configInputs = {
  "config-publish": z.strictObject({ message, dryRun, leaveBehind, on, tree, after, force }),
  "config-rollback": z.strictObject({
    version,
    message,
    dryRun,
    leaveBehind,
    on,
    tree,
    after,
    push,
  }),
  "config-history": z.strictObject({}),
  "config-diff": z.strictObject({ version }),
  "config-status": z.strictObject({}),
} as const;

type ConfigVerb = keyof typeof configInputs;

export const configVerbs: { readonly [Name in ConfigVerb]: Verb } = {
  "config-publish": {
    method: "POST",
    path: "/config/publish",
    role: "publisher",
    about: "Publishes what stacks/ of this server says.",
  },
  "config-rollback": {
    method: "POST",
    path: "/config/rollback",
    role: "publisher",
    about: "Publishes an old version again, and pushes the machines that it changes.",
  },
  "config-history": {
    method: "GET",
    path: "/config/history",
    role: "viewer",
    about: "The versions that were published.",
  },
  "config-diff": {
    method: "GET",
    path: "/config/history/{version}",
    role: "publisher",
    about: "What a version changed, by name.",
  },
  "config-status": {
    method: "GET",
    path: "/config/status",
    role: "viewer",
    about: "The version that each bolt serves.",
  },
};

/** An outcome with warnings about the files that it was made from. The bolt never sees them; the answer has them. */
export type Warned<T> = Outcome<T> & { readonly warnings?: readonly string[] | undefined };

/** The tools for publishing. */
export interface ConfigTools {
  readonly ask: (user: string, request: AdminRequest) => Promise<AdminAnswer>;
  /** The bytes of the policy in this server's stacks/, or its problems. */
  readonly readStacks: () => Promise<Warned<Uint8Array>>;
}

type BuiltRequest = Warned<AdminRequest>;
type RequestBuilders = {
  readonly [Name in ConfigVerb]: (
    input: z.output<(typeof configInputs)[Name]>,
    tools: ConfigTools,
  ) => BuiltRequest | Promise<BuiltRequest>;
};

export const configRequests: RequestBuilders = {
  "config-publish": async ({ message: comment, on: host, force: isForced, ...rest }, tools) => {
    const target = await targetOf(host, rest.dryRun, tools);
    if (!target.ok) return target;
    const read = await tools.readStacks();
    if (!read.ok) return (await hasAuthors(tools)) ? refused(authorNeeded) : read;
    const stacks = isForced ? "forced" : "checked";
    const request = { type: "config-publish", policy: read.value, comment, stacks, ...rest, ...target.value } as const;
    return { ...done(request), warnings: read.warnings };
  },
  "config-rollback": async ({ message: comment, on: host, ...rest }, tools) => {
    const target = await targetOf(host, rest.dryRun, tools);
    return target.ok ? done({ type: "config-rollback", comment, ...rest, ...target.value }) : target;
  },
  "config-history": () => done({ type: "config-history" }),
  "config-diff": ({ version: text }) => done({ type: "config-diff", version: text }),
  "config-status": () => done({ type: "config-status" }),
};

export async function hasAuthors({ ask }: ConfigTools): Promise<boolean> {
  const answer = await ask("local admin", { type: "authors" });
  return answer.type === "authors" && answer.isOn;
}

/** Finds the machine of a dry run, at whichever bolt it is. */
export async function targetOf(
  value: string | undefined,
  isDry: boolean,
  { ask }: ConfigTools,
): Promise<Outcome<{ readonly on?: DryRunTarget }>> {
  if (value === undefined) return done({});
  const refuse = (code: ErrorCode, why: string, next: string): Outcome<never> =>
    refused({ code, message: why, value, next });
  if (!isDry) {
    const why = "A machine is named in a dry run only: a policy is published to all machines or to none.";
    return refuse("REQUEST_INVALID", why, "the same request with dryRun");
  }
  const answer = await ask("local admin", { type: "where", envoy: value });
  if (answer.type === "refused") return refused(answer.refusal);
  if (answer.type !== "where") throw new Bug(`where was answered with ${answer.type}`);
  const { found, missing } = answer.where;
  if (found?.state === "removed") {
    return refuse("ENVOY_REMOVED", "An operator removed this envoy from the fleet.", "vigocli envoys list");
  }
  if (found !== null) return done({ on: { envoy: found.envoy, hostname: found.hostname, bolt: found.bolt } });
  const others = missing.length === 0 ? "" : `, unless one that did not answer: ${missing.join(", ")}`;
  return refuse("ENVOY_UNKNOWN", `No bolt has an envoy of this name or key${others}.`, "vigocli envoys list");
}
