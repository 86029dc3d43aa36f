/**
 * `config publish`, `propose` and `rollback`. Without authors, the server publishes its own stacks/, or the folder of
 * --stacks (folder-publish.ts). With authors, the policy is read and signed on this machine (../authors/publish.ts).
 */
import type { Command } from "commander";
import { overrides } from "../../../core/protocol/overrides.ts";
import { authorNeeded } from "../../../core/protocol/policy.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { attach, withExample } from "../actions.ts";
import { remembered, remoteServer } from "../authors/memory.ts";
import type { CliHost } from "../host.ts";
import { prepareOn } from "./machine-dry-run.ts";
import { serverReader } from "./policy-diff.ts";
import {
  asSigning,
  confirmPublish,
  despiteOption,
  reaches,
  showDryRun,
  showPublished,
  deliveryOf,
  type Published,
  type PublishedJson,
  type PublishOptions,
} from "./publish-output.ts";
import { badUsage, refusalIn, Session } from "../session.ts";
import { waitForVersion, waitHelp } from "../rollout/waiting.ts";
import { nameForOrder } from "../envoys/envoy-names.ts";
import type { Publisher } from "../git/queue.ts";

export interface Outputs {
  readonly "config publish": PublishedJson;
  readonly "config propose": PublishedJson;
  readonly "config rollback": PublishedJson;
}

type AskPublish = (input: Omit<VerbInput<"config-rollback">, "version" | "push">) => Promise<Published>;

const signing = () => import("../authors/publish.ts");
const ownCommit = () => import("../git/own-commit.ts");
const inWaves = "in waves, also without rollout.vgo: canaries, 10%, 50%, the rest";
const overOthers = "although that undoes a rollback, a halt, or a version that stacks/ does not know";

export function addPublishCommands(group: Command, host: CliHost): void {
  const publish = asPublish(group.command("publish"))
    .description(
      "Publish the server's stacks/, or a folder of your own; with authors yours, signed. Shows the changes first.",
    )
    .argument("[version]", "with authors: a proposal to add your signature to")
    .option("--staged", inWaves)
    .option("--queue", "for CI: publish the git commit in its turn, never undo a newer one, and wait as --wait does")
    .addOption(despiteOption(overrides))
    .option("--force", overOthers);
  withExample(
    publish,
    "vigocli config publish --dry-run",
    "vigocli config publish --dry-run --on web1.example.com",
    'vigocli config publish --message "motd for web"',
    "vigocli config publish --stacks ./stacks --staged --wait --yes",
    "vigocli config publish --stacks ./stacks --queue --yes",
  );
  attach<PublishOptions>(withDelivery(publish), host, (session, typed, [version]) =>
    runPublish(publish, session, typed, version),
  );
  const propose = asPublish(group.command("propose"))
    .description("With authors: put your stacks/ up for another author to sign. No machine gets it before that.")
    .option("--staged", inWaves)
    .addOption(despiteOption(overrides))
    .option("--force", overOthers);
  withExample(propose, 'vigocli config propose --message "tls 1.3 only"');
  attach<PublishOptions>(propose, host, async (session, typed) => {
    const options = await (await ownCommit()).withCommit(session, await prepare(session, typed));
    await (await signing()).publishFolder(session, options, true);
  });
  const rollback = asPublish(group.command("rollback"))
    .description("Publish an old version again, as a new one, and push the machines that it changes.")
    .argument("<version>", "its number, or the beginning of its row")
    .option("--no-push", "leave it to the next check-in of each machine");
  withExample(rollback, "vigocli config rollback 3 --dry-run");
  attach<PublishOptions>(withDelivery(rollback), host, async (session, typed, [version = ""]) => {
    const options = await prepare(session, typed);
    const push = options.push === false ? { push: false } : undefined;
    const ask: AskPublish = (input) => session.ask("config-rollback", { version, ...input, ...push });
    const unsigned = await publishUnsigned(session, options, ask);
    const published = unsigned === "authors" ? await (await signing()).rollBack(session, options, version) : unsigned;
    if (options.wait === true && !options.dryRun) await waitForVersion(session, published);
  });
}

function withDelivery(command: Command): Command {
  return command
    .option("--now", "to all machines at once, in spite of rollout.vgo; the audit log says so")
    .option("--wait", waitHelp, false);
}

async function runPublish(command: Command, session: Session, typed: PublishOptions, version?: string): Promise<void> {
  if (typed.queue === true && version !== undefined)
    throw badUsage("--queue publishes a commit, and cannot sign a proposal.", version, "use --wait instead");
  const prepared = await prepare(session, typed);
  const waits = typed.wait === true && !typed.dryRun;
  if (version !== undefined) {
    const signed = await (await signing()).publishProposal(session, prepared, version);
    return waits ? waitForVersion(session, signed) : undefined;
  }
  // The user has confirmed this policy, and stdout has its outcome already.
  const restage: Publisher["restage"] = ({ force: _, ...options }, live) => {
    const silent = new Session({ ...session.host, out: () => undefined, err: () => undefined }, command, { yes: true });
    silent.timeoutMs = session.timeoutMs;
    silent.unconfirmed = session.unconfirmed;
    const git = { ...options.git, afterVersion: live.version };
    return publishPolicy(silent, { ...options, git, tree: live.tree, isRestaging: true });
  };
  if (typed.queue === true) {
    const { publishInTurn } = await import("../git/queue.ts");
    return publishInTurn(session, prepared, { publish: (options) => publishPolicy(session, options), restage });
  }
  const options = await (await ownCommit()).withCommit(session, prepared);
  const published = await publishPolicy(session, options);
  if (waits)
    await waitForVersion(session, published, published === null ? undefined : () => restage(options, published));
}

/** Returns the version that machines will get: null after a dry run or a proposal. */
async function publishPolicy(session: Session, options: PublishOptions): Promise<Published | null> {
  const { askAuthors, ownStacks } = await import("../authors/live.ts");
  const own = options.stacks === undefined ? null : ownStacks(session, options.stacks);
  if (own?.isServers === false) {
    // If the authors that vigocli remembers were turned off, the signing says so once, and forgets them.
    const isSigned = options.key.length > 0 || remembered(session)?.isOn === true || (await askAuthors(session)).isOn;
    if (isSigned) return (await signing()).publishFolder(session, options, false);
    return (await import("./folder-publish.ts")).publishFromHere(session, options, own.folder);
  }
  const force = options.force === true ? { force: true } : undefined;
  const ask: AskPublish = (input) => session.ask("config-publish", { ...input, ...options.git, ...force });
  const published = await publishUnsigned(session, options, ask).catch((caught: unknown) => {
    // The refusal is about the server's folder, so editing one on this machine would not help.
    if (refusalIn(caught).code === "STACKS_BEHIND") noteServersFolder(session);
    throw caught;
  });
  if (published === "authors") return (await signing()).publishFolder(session, options, false);
  noteServersFolder(session);
  return published;
}

function noteServersFolder(session: Session): void {
  if (remoteServer(session) !== null)
    session.note("Authors are off, so the server's own stacks/ was read. To use a local folder, add --stacks DIR.");
}

function asPublish(command: Command): Command {
  return asSigning(command)
    .option("--stacks <dir>", "a folder on this machine; else the server's stacks/, with authors ./stacks")
    .option("--tree <hex>", "only if it is the policy whose tree a dry run showed")
    .option("--on <envoy>", "with --dry-run: ask the agent of this machine what it would change there")
    .option("--leave-behind", "publish although bolts are too old to read it; they keep the policy before", false);
}

/** The time that a server may need to check a large stacks/. */
const checkingMs = 180_000;

/** Checks the options, allows a longer timeout, and resolves the name given to --on. */
async function prepare(session: Session, options: PublishOptions): Promise<PublishOptions> {
  const { tree, dryRun } = options;
  if (tree !== undefined && !/^[0-9a-f]{8,64}$/u.test(tree))
    throw badUsage("--tree takes 8 to 64 hex digits.", tree, "to see the tree's hash, use --dry-run without --tree");
  if (options.staged === true && options.now === true)
    throw badUsage("--staged and --now exclude each other.", "--now", "use only one of them");
  prepareOn(session, options);
  session.waitUpTo(session.timeoutMs + checkingMs);
  // This asks nothing. Without a terminal it refuses at once, unless --yes or --dry-run is given.
  if (!session.host.canConfirm) await session.confirm("", dryRun, reaches);
  return options.on === undefined ? options : { ...options, on: await nameForOrder(session, options.on) };
}

/**
 * Publishes without signatures. Returns "authors", with nothing published, if authors have to sign. It asks about
 * authors only if there may be some, which saves most publishes a request.
 */
async function publishUnsigned(
  session: Session,
  options: PublishOptions,
  ask: AskPublish,
): Promise<Published | null | "authors"> {
  if (options.key.length > 0) return "authors";
  const { askAuthors } = await import("../authors/live.ts");
  const maySign = options.stacks !== undefined || remembered(session)?.isOn === true;
  if (maySign && (await askAuthors(session)).isOn) return "authors";
  try {
    return await publishWithPreview(session, options, ask);
  } catch (caught) {
    if (refusalIn(caught).code === authorNeeded.code) return "authors";
    throw caught;
  }
}

/** The publish carries the digest from its dry run, so that only what the user confirmed is published (PO-25). */
async function publishWithPreview(
  session: Session,
  options: PublishOptions,
  ask: AskPublish,
): Promise<Published | null> {
  const { message, dryRun, leaveBehind, on, tree } = options;
  const input = {
    message,
    on,
    tree,
    ...(await deliveryOf(session, options)),
    ...(leaveBehind === true ? { leaveBehind } : {}),
  };
  let shown = {};
  if (dryRun || session.options.yes !== true) {
    const planned = await ask({ ...input, dryRun: true });
    if (dryRun) return showDryRun(session, planned, serverReader(session));
    await confirmPublish(session, planned, serverReader(session), "Publish");
    if (planned.preview !== undefined) shown = { tree: planned.tree, after: planned.preview.after };
  }
  return showPublished(session, await ask({ ...input, ...shown, dryRun: false }));
}
