/** The steps of scenario files that publish and try varied policies, and that ask about versions. */
import { z } from "zod";
import { saltOf } from "../../../src/core/authors/release.ts";
import { sha256Hex } from "../../../src/core/kernel/digest.ts";
import { encodePolicy, unsigned, withPlan } from "../../../src/core/policy/codec.ts";
import { filesOf } from "../../../src/core/policy/file-source.ts";
import { LivePolicy, policyDigest } from "../../../src/core/policy/live.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { Signing } from "../../../src/core/policy/signing.ts";
import type { AdminRequest } from "../../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../../src/core/protocol/policy.ts";
import { joinComment } from "../../../src/core/protocol/version-comment.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import { fetchPolicy, listInForce, released, sendSigned, type Signed } from "../author.ts";
import { span } from "../fields.ts";
import { declareHarms, harm, needsService } from "../harm.ts";
import { sayingId } from "../publish.ts";
import { crateNames, filesOfEdition, policyOf } from "../sample-crates.ts";
import { planned, stagingFields, stagingOf } from "../staging.ts";
import { propose, signed } from "./author-steps.ts";
import type { Simulator } from "./operator.ts";
import { hosts, on, simulatedStep } from "./step.ts";

const notReal = "it needs the answers of a simulated bolt";
const version = z.union([z.string().max(64), z.int().positive().transform(String)]);
const edition = z.int().min(0).max(50).default(0).describe("Each edition of the crate assets has other files.");

const line = z.strictObject({
  match: z.string().max(300),
  crates: z.array(z.enum(crateNames)).max(crateNames.length).default([]),
  port: z.int().min(1).max(65_535).optional(),
});

const recipe = {
  says: z.string().min(1).max(200).describe("A text that distinguishes it from other policies."),
  lines: z
    .array(line)
    .max(100)
    .describe(`Each has match, crates (${crateNames.join(", ")}), and perhaps a port.`),
  without: z.array(z.string().max(512)).max(50).default([]).describe("The ids of resources that are left out."),
  edition,
};

const flaws = {
  "unknown-crate": (policy) => ({ ...policy, lines: [{ match: "*", crates: ["missing"], variables: [] }] }),
  "no-pattern": (policy) => ({ ...policy, lines: [{ match: "a b", crates: [], variables: [] }] }),
  "path-outside": (policy) => ({ ...policy, sources: [{ path: "../outside.vgo", text: "" }] }),
  "crate-twice": (policy) => ({ ...policy, crates: [...policy.crates, ...policy.crates] }),
  "files-missing": (policy) => policy,
} as const satisfies Record<string, (policy: Policy) => Policy>;

/** The signatures of the last dry run that was signed. */
const lastDryRun = (): { signing?: Signing } => ({});

export const configSteps = [
  simulatedStep("publish-crates", {
    about: "A bolt publishes a policy of several lines and crates. It is signed if authors are on there.",
    fields: {
      on,
      ...recipe,
      signed: signed.default("enough"),
      propose,
      stacks: z.enum(["checked", "forced"]).default("forced").describe("With checked, it must undo no other version."),
      secret: z.string().max(100).optional().describe("Each text gives the secret of the crate db another value."),
      commit: z.boolean().optional().describe("It comes from a git checkout, and records a commit."),
      confirm: span("0s", "1h").optional().describe("It is previewed first, and confirmed this much later."),
      flaw: z
        .enum(Object.keys(flaws) as [keyof typeof flaws])
        .optional()
        .describe("What is wrong with it."),
      harm,
      ...stagingFields,
    },
    answers: ["published"],
    notReal,
    play: (step, operator) =>
      fetchPolicy(operator, step, null, (live) => {
        const sound = planned(policyOf(step, needsService(step.harm)), step);
        declareHarms(operator, step, sound, sayingId);
        const plain = step.flaw === undefined ? sound : flaws[step.flaw](sound);
        const { stacks } = operator.server(step.on).disk.files;
        stacks.clear();
        if (step.flaw !== "files-missing" && filesOf(plain).length > 0)
          for (const { path, bytes } of filesOfEdition(step.edition)) stacks.set(path, bytes);
        const isSigned = listInForce(operator, live) !== undefined && step.flaw !== "unknown-crate";
        const approved = step.staged === true ? withPlan(plain) : plain;
        const policy = isSigned ? released(operator, approved, live?.signing?.lists ?? [], step.signed) : plain;
        const sent: PublishOptions["sent"] = step.propose ? "proposal" : "release";
        const options = {
          comment: joinComment(
            step.says.slice(0, 100),
            step.commit === true ? sha256Hex(step.says).slice(0, 40) : undefined,
          ),
          stacks: step.stacks,
          sent: isSigned ? sent : undefined,
          ...stagingOf(step),
        };
        const { confirm } = step;
        if (confirm === undefined) return sendSigned(operator, step, policy, options);
        const preview = { type: "config-publish", policy: encodePolicy(policy), ...options, dryRun: true } as const;
        operator.ask(step.on, step.id, preview, (shown) => {
          if (shown.type !== "published") return;
          const confirmed = { ...options, tree: shown.tree, after: shown.preview?.after };
          operator.after(confirm, () => sendSigned(operator, step, policy, confirmed));
        });
      }),
  }),
  simulatedStep("roll-back-by", {
    about: "An operator reads the history, and rolls back by some versions. That is signed if authors are on there.",
    fields: {
      on,
      versions: z.int().min(0).max(200).describe("How far back."),
      row: z.boolean().default(false).describe("Names the version by the beginning of its row."),
      push: z.boolean().default(true).describe("With false, machines get it at their next check-in."),
    },
    answers: ["published"],
    notReal,
    play: (step, operator) =>
      operator.ask(step.on, step.id, { type: "config-history" }, (answer) => {
        const target = answer.type === "policy-history" ? answer.versions.at(-1 - step.versions) : undefined;
        if (target === undefined) return;
        const named = (step.row ? target.row?.slice(0, 12) : undefined) ?? `${target.version}`;
        const { push } = step;
        fetchPolicy(operator, step, null, (live) => {
          const order = { type: "config-rollback", version: named, comment: "", push, dryRun: false } as const;
          if (listInForce(operator, live) === undefined) return operator.ask(step.on, step.id, order);
          fetchPolicy(operator, step, named, (old) => {
            const policy = old && released(operator, unsigned(old), live?.signing?.lists ?? [], "enough");
            const rollback = { to: target.version, push };
            if (policy !== null) sendSigned(operator, step, policy, { comment: "back", sent: "release", rollback });
          });
        });
      }),
  }),
  simulatedStep("try-policy", {
    about: "An operator has a machine make a dry run of a policy that is not published.",
    fields: {
      on,
      envoys: hosts.describe("The first of these is asked."),
      ...recipe,
      signed: signed.default("enough"),
      again: z.boolean().default(false).describe("Uses the signatures of the last such dry run."),
    },
    answers: ["published"],
    notReal,
    play: (step, operator) =>
      fetchPolicy(operator, step, null, (live) => {
        const [machine] = operator.machines(step.envoys);
        const receipt = machine?.saved?.receipt.message;
        if (receipt === undefined) return;
        const { envoy, hostname, placement } = receipt;
        const policy = policyOf(step);
        const last = operator.state(lastDryRun);
        const isSigned = listInForce(operator, live) !== undefined;
        if (isSigned && !step.again) last.signing = signedDryRun(operator, policy, live, hostname, step.signed);
        operator.ask(step.on, step.id, {
          type: "config-publish",
          policy: encodePolicy(policy),
          comment: "",
          dryRun: true,
          on: { envoy, hostname, bolt: placement.owner },
          ...(isSigned && { sent: "release", onSigning: last.signing }),
        });
      }),
  }),
  simulatedStep("try-version", {
    about: "Root on machines asks their bolts for the catalog of a version, as `vigo run --dry-run` does.",
    fields: { envoys: hosts, version: version.optional().describe("Its number; the live one unless given.") },
    notReal,
    play: (step, operator) => {
      for (const envoy of operator.machines(step.envoys).slice(0, 4)) envoy.tryVersion(step.version ?? null);
    },
  }),
  simulatedStep("ask-file", {
    about: "Machines ask a bolt for a file of the crate assets, whether their policy names it or not.",
    fields: { on, envoys: hosts, edition },
    notReal,
    play: (step, operator) => {
      const digest = filesOfEdition(step.edition)[1]?.digest ?? "";
      for (const envoy of operator.machines(step.envoys).slice(0, 4)) {
        const hostname = envoy.saved?.receipt.message.hostname;
        if (hostname !== undefined)
          envoy.askAside(operator.server(step.on), { type: "file-part", hostname, digest, from: 0 }, () => undefined);
      }
    },
  }),
  simulatedStep("lose-files", {
    about: "The stored files of policies vanish from the disk of a running bolt.",
    fields: { bolt: on.describe("The bolt that loses them.") },
    notReal: "it changes a simulated disk",
    play: (step, operator) => operator.server(step.bolt).disk.files.held.clear(),
  }),
  simulatedStep("ask-config", {
    about: "An operator asks about the published policies.",
    fields: {
      on,
      what: z.enum(["status", "history", "diff", "export", "authors"]).describe("The question."),
      version: version.optional().describe("For diff and export."),
    },
    answers: ["policy-status", "policy-history", "policy-changes", "policy-export", "authors"],
    notReal,
    play: (step, operator) => {
      const questions = {
        status: { type: "config-status" },
        history: { type: "config-history" },
        diff: { type: "config-diff", version: step.version ?? "1" },
        export: { type: "config-export", version: step.version ?? null },
        authors: { type: "authors" },
      } as const satisfies Record<string, AdminRequest>;
      operator.ask(step.on, step.id, questions[step.what]);
    },
  }),
  simulatedStep("pull", {
    about: "An operator fills the stacks/ of a server from a version.",
    fields: {
      on,
      version: version.optional().describe("Its number; the live one unless given."),
      takes: span("0s", "1h").prefault("0s").describe("How long writing the files takes."),
    },
    answers: ["pulled"],
    notReal,
    play: (step, operator) =>
      operator.ask(step.on, step.id, { type: "config-export", version: step.version ?? null }, (answer) => {
        if (answer.type !== "policy-export" || answer.bytes === null) return;
        const folder = { folder: "stacks", written: [], removed: [], keptIn: null, dryRun: false };
        const report = { version: answer.version, tree: policyDigest(answer.bytes), ...folder };
        const order = { type: "config-pull", report, wantsLive: step.version === undefined } as const;
        operator.after(step.takes, () => operator.ask(step.on, step.id, order));
      }),
  }),
  simulatedStep("push-names", {
    about: "An operator pushes envoys by their hostnames.",
    fields: { on, names: z.array(z.string().max(253)).max(200).describe("The hostnames, known or not.") },
    answers: ["pushed"],
    notReal,
    play: ({ on: bolt, id, names }, operator) =>
      operator.ask(bolt, id, { type: "push", bolt: null, choice: { type: "names", names }, dryRun: false }),
  }),
] as const;

/** A release for one machine and one use. */
function signedDryRun(
  operator: Simulator,
  policy: Policy,
  live: Policy | null,
  hostname: Hostname,
  by: Signed,
): Signing {
  const own = new LivePolicy(policy, 0, "").lineFor(hostname);
  const single = { ...policy, lines: own === undefined ? [] : [{ ...own, match: hostname }] };
  const { release, salt } = released(operator, single, live?.signing?.lists ?? [], by, "vigo-dry-run").signing;
  return { lists: [], release, salt: saltOf(salt, hostname) };
}
