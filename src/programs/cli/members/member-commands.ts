/** Commands about this server's own membership: prepare, init, identity, leave, consent. */
import { Option, type Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { ClientRefused } from "../../admin-api/client.ts";
import {
  asMutation,
  attach,
  attachMutation,
  attachShow,
  showOutcome,
  withExample,
  type DryRunFields,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import { newIdentity, type NewIdentityJson, type NewIdentityOptions } from "./new-identity.ts";
import { noteHandedOn, whatLeavingTakes } from "../journal/what-goes.ts";
import type { CliHost } from "../host.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { Preview, type Warned } from "./preview.ts";
import { askStatus } from "./status.ts";
import { addKeygen } from "./keygen.ts";
import { addPrepare, explainSkippedRestart } from "./prepare.ts";
import { addRecoveryCommands } from "./recovery-commands.ts";
import { makeRecoveryKey, parsePublicHalf } from "./recovery-key.ts";
import { keepable } from "./server-keys.ts";
import { openSecretOutput } from "../access/secret-output.ts";

export interface Outputs {
  readonly "spanner init": Mutation<"init", "genesis" | "recoveryKey" | "recoverySeed"> & {
    readonly spannerId: string | null;
  } & Warned;
  /** The second form is printed with `--new`. */
  readonly "spanner identity":
    | Pick<Answer<"identity">, "key" | "name" | "patterns" | "tlsPin">
    | (NewIdentityJson & DryRunFields);
  readonly "spanner leave": Mutation<"leave", "row" | "journalKeptBy"> & Warned;
  readonly "spanner consent": Pick<Answer<"consent">, "key" | "consent">;
}

export function addMemberCommands(spanner: Command, host: CliHost): void {
  addKeygen(spanner, host);
  addPrepare(spanner, host);
  addInit(spanner, host);
  addIdentity(spanner, host);
  addLeave(spanner, host);
  addConsent(spanner, host);
  addRecoveryCommands(spanner, host);
}

export interface InitOptions extends MutationOptions {
  readonly recoveryOut?: string;
}

interface SpannerInitOptions extends InitOptions {
  readonly recoveryPublicKey?: string;
}

function addInit(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("init")
    .description("Found a spanner with this server as its first bolt. Shows the recovery key, this once.")
    .option("--recovery-out <file>", "write the recovery key to a new file (0600) instead of showing it")
    .option("--recovery-public-key <key>", "use the key from vigocli spanner keygen: the content of recovery.pub");
  withExample(command, "vigocli spanner init --dry-run", "vigocli spanner init --recovery-out /media/usb/recovery.key");
  attachMutation<SpannerInitOptions>(command, host, init);
}

/** A repeated `init` meets the key file of the first, and another file name would not help. */
async function explainInitRefusal(session: Session, caught: unknown): Promise<never> {
  const refusal = refusalIn(caught);
  if (refusal.code !== "FILE_EXISTS") return explainSkippedRestart(session, caught);
  const status = await askStatus(session).catch(refusalIn);
  if ("code" in status || status.mode !== "spanner" || status.phase !== "member") throw caught;
  throw new Refused({
    ...refusal,
    message: `This server is already in the spanner ${status.spannerId}, so it needs no init. The existing file was not changed.`,
    next: "keep the file, as it may hold your recovery key. To see the spanner, run vigocli spanner status",
  });
}

interface Founding {
  readonly genesis: string | null;
  readonly recoveryKey: string | null;
  /** The secret half of the recovery key; null when it was written to a file. */
  readonly recoverySeed: string | null;
  /** The text for people: the key itself, or the file that it is in. */
  readonly key: string;
}

/**
 * Founds a spanner. The recovery key is made here, and the server gets only its public half. The file for the key is
 * opened first, so that a bad path is refused before anything is founded.
 */
export async function foundSpanner(session: Session, { dryRun, recoveryOut }: InitOptions): Promise<Founding> {
  const file = recoveryOut === undefined || dryRun ? null : openSecretOutput(recoveryOut, session.host);
  const made = dryRun ? null : makeRecoveryKey();
  let founded;
  try {
    founded = await session.ask("init", { dryRun, ...(made && { recoveryKey: made.id }) });
  } catch (caught) {
    // If only the answer was lost, the spanner may exist with this recovery key, so the key must not be thrown away.
    if (made !== null && caught instanceof ClientRefused && caught.isPerhapsDone) {
      const where = file?.write(made.seed) === true ? `in ${file.path}` : made.seed;
      session.note(
        `If vigocli spanner recovery show now shows the public key ${made.id}, the recovery key is ${where}`,
      );
    } else file?.discard();
    throw caught;
  }
  const { genesis, recoveryKey } = founded;
  const recoverySeed = made?.seed ?? null;
  const isKept = file !== null && recoverySeed !== null && file.write(recoverySeed);
  if (file !== null && !isKept)
    session.note(`The recovery key could not be written to ${file.path}; it is shown instead.`);
  const key = isKept ? `in ${file.path}` : (recoverySeed ?? "-");
  return { genesis, recoveryKey, recoverySeed: isKept ? null : recoverySeed, key };
}

/** Founds a spanner with a recovery key that was made elsewhere, so that this host never has its secret half. */
async function foundWithKey(session: Session, publicKey: string, options: InitOptions): Promise<Founding> {
  const { dryRun, recoveryOut } = options;
  if (recoveryOut !== undefined)
    throw badUsage("With --recovery-public-key there is no key to write.", recoveryOut, "leave out --recovery-out");
  const { genesis, recoveryKey } = await session.ask("init", { dryRun, recoveryKey: parsePublicHalf(publicKey) });
  return { genesis, recoveryKey, recoverySeed: null, key: `yours, with the public half ${publicKey.trim()}` };
}

async function init(session: Session, options: SpannerInitOptions): Promise<void> {
  const { recoveryPublicKey: given } = options;
  const preview = await Preview.of(session, { change: "init" });
  const attempt = given === undefined ? foundSpanner(session, options) : foundWithKey(session, given, options);
  const { key, ...founding } = await attempt.catch((caught: unknown) => explainInitRefusal(session, caught));
  const { dryRun } = options;
  const { genesis } = founding;
  const spannerId = await spannerIdOf(session);
  const json = { spannerId, ...founding, warnings: preview.warnings };
  const unknown = dryRun ? "-" : "founded, but the server did not answer the next request";
  showOutcome(session, {
    would: "found a spanner with this server as its first bolt",
    done: "This server founded a spanner.",
    facts: [
      ["spanner", spannerId ?? unknown],
      ["genesis", genesis ?? "-"],
      ["recovery key", key],
    ],
    json,
    name: spannerId ?? genesis ?? "",
  });
  preview.show();
  if (dryRun) return;
  session.note("Keep the recovery key offline; it is never shown again. The key can remove any bolt, even when no");
  session.note("other bolt is allowed to.");
  session.note("Make a backup now, because an earlier one would restore this server without its spanner.");
  session.note("Next: vigocli spanner bolt invite --out invite.txt");
}

/**
 * The id of the spanner, or null after an error: the recovery key is yet to be printed, and nothing may prevent that.
 */
async function spannerIdOf(session: Session): Promise<string | null> {
  const status = await askStatus(session).catch(refusalIn);
  return "code" in status ? null : status.spannerId;
}

function addIdentity(spanner: Command, host: CliHost): void {
  const command = asMutation(
    spanner
      .command("identity")
      .description("This server's public key, name and pin, to hand over for an invite bound to it; or a new key.")
      .option(
        "--new",
        "give a stopped server, whose key is out of its spanner, a new key, TLS key and admin token",
        false,
      )
      .option(
        "--stolen",
        "with --new: its CA too, which needs a new license; also for a member or a standalone server",
        false,
      )
      .addOption(new Option("--keep <what...>", "with --new: what is not replaced").choices(keepable))
      .option("--lost", "with --new: also when its member list is lost or damaged, so that it cannot tell", false),
  );
  const plain = ["vigocli spanner identity", "vigocli spanner identity -o json | jq -r .key"];
  withExample(command, ...plain, "vigocli spanner identity --new --dry-run");
  attachShow<NewIdentityOptions & { readonly new: boolean }>(command, host, async (session, options) => {
    if (options.new && session.options.watch)
      throw badUsage("--watch is for commands that only read.", "--new", "vigocli spanner identity --help");
    if (options.new) return newIdentity(session, options);
    if (options.lost || options.stolen || options.keep !== undefined || options.dryRun || options.yes) {
      throw badUsage(
        "--lost, --stolen, --keep, --dry-run and --yes can only be used with --new.",
        "spanner identity",
        "vigocli spanner identity --new",
      );
    }
    const { key, name, patterns, tlsPin } = await session.ask("identity", {});
    const facts = [
      ["key", key ?? "none"],
      ["name", name],
      ["patterns", patterns.join(", ")],
      ["pin", tlsPin],
    ] as const;
    session.showFacts(facts, { key, name, patterns, tlsPin }, key ?? name);
  });
}

interface LeaveOptions {
  readonly successor?: string;
  readonly consent?: string;
}

function addLeave(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("leave")
    .description("Leave the spanner for good. This server's key can never come back.")
    .option("--successor <key>", "the key that takes over patterns and age; needs --consent")
    .option("--consent <hex>", "from vigocli spanner consent on the successor");
  withExample(command, "vigocli spanner leave --dry-run", "vigocli spanner leave --successor KEY --consent HEX --yes");
  attachMutation<LeaveOptions>(command, host, async (session, { successor: key, consent, dryRun }) => {
    if ((key === undefined) !== (consent === undefined)) {
      const message = "--successor and --consent must be used together.";
      const next = "on the successor, run vigocli spanner consent --genesis ROW --leaver KEY";
      throw badUsage(message, key ?? consent ?? "", next);
    }
    const preview = await Preview.of(session, { change: key === undefined ? "leave" : "hand-on" });
    preview.showBeforeQuestion();
    await session.confirm(
      `Leave the spanner for good? This server's key can never come back. ${whatLeavingTakes}`,
      dryRun,
    );
    const successor =
      key === undefined || consent === undefined ? null : { key: key.toLowerCase(), consent: consent.toLowerCase() };
    const { row, journalKeptBy } = await session.ask("leave", { successor, dryRun });
    const heir = successor === null ? "" : `, with ${shortId(successor.key)} as its successor`;
    showOutcome(session, {
      would: `make this server leave the spanner for good${heir}`,
      done: "This server leaves the spanner.",
      facts: [["recorded as row", row ?? "-"]],
      json: { row, ...(journalKeptBy !== undefined && { journalKeptBy }), warnings: preview.warnings },
      name: row ?? "",
    });
    preview.show();
    if (dryRun) return session.note(whatLeavingTakes);
    session.note(
      "Anyone who has this server's key can still get new machines accepted. " +
        "If others may get its disk or backups, remove the key too.",
    );
    session.note("To do so, run this on another bolt, with the key that `vigocli spanner identity` prints here:");
    session.note("  vigocli spanner bolt remove KEY");
    noteHandedOn(session, journalKeptBy);
    if (successor === null) return;
    session.note("Next, on the successor, with any invite of the spanner:");
    session.note("  vigocli spanner bolt join --code-file FILE");
  });
}

interface ConsentOptions {
  readonly genesis: string;
  readonly leaver: string;
}

function addConsent(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("consent")
    .description("Sign that this server, never admitted anywhere, takes over from a bolt that leaves.")
    .requiredOption("--genesis <row>", "the genesis of the spanner, from vigocli spanner status -o json there")
    .requiredOption("--leaver <key>", "the key of the bolt that leaves, from vigocli spanner identity there");
  withExample(command, "vigocli spanner consent --genesis ROW --leaver KEY");
  attach<ConsentOptions>(command, host, async (session, { genesis, leaver }) => {
    const input = { genesis: genesis.toLowerCase(), leaver: leaver.toLowerCase() };
    const { key, consent } = await session.ask("consent", input);
    const facts = [
      ["successor", key],
      ["consent", consent],
    ] as const;
    session.showFacts(facts, { key, consent }, consent);
    session.note(`Next, on the bolt that leaves (${shortId(input.leaver)}):`);
    session.note(`  vigocli spanner leave --successor ${key} --consent ${consent}`);
  });
}
