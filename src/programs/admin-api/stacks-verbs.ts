/** The verbs that carry whole policies and their files, as hex: for pulls, and for authors, who sign elsewhere. */
import { z } from "zod";
import type { FileReader, FolderChanges } from "../../adapters/config/stacks-pull.ts";
import { parsePin, pinInvalid } from "../../core/authors/release.ts";
import { dryRunLimits } from "../../core/fleet-model/dry-run.ts";
import { Bug } from "../../core/kernel/assert.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import { decodeSigning } from "../../core/policy/codec.ts";
import { policyDigest } from "../../core/policy/live.ts";
import { policyLimits, type Policy } from "../../core/policy/policy.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import { authorsOff, nothingPublished, versionNotHere } from "../../core/protocol/policy.ts";
import { validPolicy } from "../../core/rooms/policy/policy-cache.ts";
import { policyInvalid, versionUnreadable } from "../../core/rooms/policy/refusals.ts";
import { refusedJson, type AnswerJson } from "./answer-json.ts";
import { configInputs, hasAuthors, targetOf, type ConfigTools } from "./config-verbs.ts";
import type { Verb } from "./words.ts";

export interface PolicyFiles {
  /** From the file store, or from stacks/. */
  readonly read: FileReader;
  /** Holds a file ready for a publish; its digest. */
  readonly upload: (bytes: Uint8Array) => Promise<Outcome<string>>;
  readonly pull: (policy: Policy, dryRun: boolean) => Promise<Outcome<FolderChanges>>;
}

export interface StacksTools extends ConfigTools {
  readonly policyFiles: PolicyFiles;
}

const { version, message, dryRun, leaveBehind, on, after, push } = configInputs["config-rollback"].shape;
const digest = z.string().regex(/^[0-9a-f]{64}$/u, "A digest has 64 hex digits.");
/** The size of the body bounds it: a complaint here would quote it. */
const policy = z.string().describe("The encoded policy with its signatures, as hex.");
const bodyBytes = 2 * policyLimits.bytes + 16_384;

export const stacksInputs = {
  "config-export": z.strictObject({ version: version.optional() }),
  "config-file": z.strictObject({
    digest,
    path: z.string().max(4_096).default("").describe("Where it is in stacks/, if it is not published."),
  }),
  "config-upload": z.strictObject({ bytes: z.string().describe("The file, as hex.") }),
  "config-pull": z.strictObject({
    version: version.optional(),
    filled: digest.optional().describe("The caller has filled a folder of its own from the policy with this digest."),
    dryRun,
  }),
  "config-release": z.strictObject({
    policy,
    message,
    dryRun,
    leaveBehind,
    on,
    after,
    onSigning: z
      .string()
      .max(2 * dryRunLimits.signingBytes)
      .optional()
      .describe("What authors have signed for `on`, as hex."),
    isProposal: z.boolean().default(false).describe("It may lack signatures, and then waits for them."),
    stacks: z
      .enum(["checked", "forced"])
      .optional()
      .describe("It comes from a folder; forced: as `force` of a publish."),
    rollback: z
      .strictObject({ to: z.int().positive().describe("The number of the version that it repeats."), push })
      .optional()
      .describe("It is a rollback."),
  }),
  authors: z.strictObject({}),
  "authors-init": z.strictObject({ policy, message, dryRun, after }),
  "authors-reset": z.strictObject({ pin: z.string().max(100).describe("As vigocli authors shows it."), dryRun }),
} as const;

type StacksVerb = keyof typeof stacksInputs;
type Input<Name extends StacksVerb> = z.output<(typeof stacksInputs)[Name]>;

export const stacksVerbs: { readonly [Name in StacksVerb]: Verb } = {
  // No GET: it hands out secrets, so it is journaled, and not for pages.
  "config-export": {
    method: "POST",
    path: "/config/export",
    role: "publisher",
    about: "The bytes of a version, secrets included; the live one by default.",
  },
  "config-file": {
    method: "GET",
    path: "/config/files/{digest}",
    role: "publisher",
    about: "A file that a policy names.",
  },
  "config-upload": {
    method: "POST",
    path: "/config/files",
    role: "publisher",
    bodyBytes,
    secretInputs: ["bytes"],
    about: "Holds a file ready for a signed policy.",
  },
  "config-pull": {
    method: "POST",
    path: "/config/pull",
    role: "publisher",
    about: "Fills stacks/ of this server from a version.",
  },
  "config-release": {
    method: "POST",
    path: "/config/release",
    role: "publisher",
    bodyBytes,
    secretInputs: ["policy", "onSigning"],
    about: "Publishes or proposes a signed policy.",
  },
  authors: { method: "GET", path: "/authors", role: "viewer", about: "The lists of authors and the live release." },
  "authors-init": {
    method: "POST",
    path: "/authors/init",
    role: "owner",
    bodyBytes,
    secretInputs: ["policy"],
    about: "Turns authors on.",
  },
  "authors-reset": {
    method: "POST",
    path: "/authors/reset",
    role: "owner",
    about: "Makes this bolt follow another list of authors.",
  },
};

/** Verbs that the server answers from its disk. */
export type FileVerb = "config-file" | "config-upload";

type Built = Outcome<AdminRequest>;

export const stacksRequests: {
  readonly [Name in Exclude<StacksVerb, FileVerb>]: (input: Input<Name>, tools: StacksTools) => Built | Promise<Built>;
} = {
  "config-export": (input) => done({ type: "config-export", version: input.version ?? null }),
  "config-pull": pull,
  "config-release": async (
    { policy: hex, message: comment, on: host, onSigning: signed, isProposal, ...rest },
    tools,
  ) => {
    const target = await targetOf(host, rest.dryRun, tools);
    if (!target.ok) return target;
    const onSigning = signed === undefined ? undefined : decodeSigning(bytesOfHex(signed));
    if (onSigning instanceof Malformed) return refused(policyInvalid("the signatures of the dry run cannot be read"));
    const sent = isProposal ? "proposal" : "release";
    return done({
      type: "config-publish",
      policy: bytesOfHex(hex),
      comment,
      sent,
      onSigning,
      ...rest,
      ...target.value,
    });
  },
  authors: () => done({ type: "authors" }),
  "authors-init": ({ policy: hex, message: comment, ...rest }) =>
    done({ type: "config-publish", policy: bytesOfHex(hex), comment, sent: "first", ...rest }),
  "authors-reset": (input) => {
    const pin = parsePin(input.pin);
    return pin === null ? refused(pinInvalid(input.pin)) : done({ type: "authors-reset", pin, dryRun: input.dryRun });
  },
};

/** As far as it is hex. */
export function bytesOfHex(hex: string): Uint8Array {
  return new Uint8Array(Buffer.from(hex, "hex"));
}

export function hexOfBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

async function pull(input: Input<"config-pull">, tools: StacksTools): Promise<Built> {
  const found = await tools.ask("local admin", { type: "config-export", version: input.version ?? null });
  if (found.type === "refused") return refused(found.refusal);
  if (found.type !== "policy-export") throw new Bug(`an export was answered with ${found.type}`);
  if (found.unseen !== null) return refused(versionNotHere(found.unseen));
  if (found.bytes === null) return refused(nothingPublished);
  const read = validPolicy(found.bytes);
  if (read instanceof Malformed) return refused(versionUnreadable(found.version, read.message));
  if (read.sources.length === 0) return refused(nothingPublished);
  const untouched = { folder: "", written: [], removed: [], keptIn: null, dryRun: input.dryRun };
  const changes = input.filled === undefined ? await tools.policyFiles.pull(read, input.dryRun) : done(untouched);
  if (!changes.ok) return changes;
  const report = { ...changes.value, version: found.version, tree: input.filled ?? policyDigest(found.bytes) };
  return done({ type: "config-pull", report, wantsLive: input.version === undefined });
}

export function isFileVerb(name: string): name is FileVerb {
  return name === "config-file" || name === "config-upload";
}

export async function answerFileVerb(name: FileVerb, input: object, tools: StacksTools): Promise<AnswerJson> {
  if (name === "config-file") {
    const bytes = await tools.policyFiles.read(input as Input<typeof name>);
    return { answer: "policy-file", bytes: bytes === null ? null : hexOfBytes(bytes) };
  }
  if (!(await hasAuthors(tools))) return refusedJson(authorsOff);
  const bytes = bytesOfHex((input as Input<typeof name>).bytes);
  const stored = "dryRun" in input ? done(sha256Hex(bytes)) : await tools.policyFiles.upload(bytes);
  return stored.ok ? { answer: "uploaded", digest: stored.value } : refusedJson(stored.refusal);
}
