/** `peer`: making a pair, looking at it, and taking a server out of it. */
import { resolve } from "node:path";
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { problemsOf, type Finding } from "../../../adapters/status/finding.ts";
import { pairFindings } from "../../../adapters/checks/pair-checks.ts";
import { unservedFindings } from "../../../adapters/checks/unserved-checks.ts";
import { pairLines } from "../../../adapters/status/pair-text.ts";
import { sanitizeForTerminal } from "../../../core/kernel/text.ts";
import {
  attachMutation,
  attachShow,
  showOutcome,
  withExample,
  type Action,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import {
  invite,
  prepareJoin,
  removeBolt,
  withJoinOptions,
  type InviteOptions,
  type JoinOptions,
} from "../members/bolt-commands.ts";
import { closedPortWarnings } from "../members/closed-port.ts";
import { Preview, showWarnings, type Warned } from "../members/preview.ts";
import { noteWhatIsLeft } from "../journal/what-goes.ts";
import { addCopyCommands } from "./copy-commands.ts";
import { addFailoverCommands } from "./failover-commands.ts";
import type { CliHost } from "../host.ts";
import { foundSpanner, type InitOptions } from "../members/member-commands.ts";
import { askPair, inPairWords } from "./pair-session.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import { openSecretOutput } from "../access/secret-output.ts";
import type { PairJson } from "../../../adapters/status/pair-json.ts";
import { isAboutDisk } from "../../../adapters/checks/disk-checks.ts";
import { waitingText } from "../../../adapters/wording/unserved-text.ts";
import { awaitBriefly } from "../brief-waits.ts";

export interface Outputs {
  readonly "peer status": PairJson & { readonly name: string; readonly problems: readonly Finding[] };
  readonly "peer invite": Mutation<"invite", "invite" | "bundle" | "code">;
  readonly "peer join": Mutation<"join", "bolt" | "sponsor" | "admit"> & Warned;
  readonly "peer remove": Mutation<"remove", "target" | "row" | "waiting"> & Warned;
}

export function addPeerCommands(root: Command, host: CliHost): void {
  const peer = root.command("peer").description("This server and its standby, as peers in server.yaml names them.");
  withExample(
    peer,
    "vigocli peer invite --out invite.txt",
    "vigocli peer join --code-file invite.txt",
    "vigocli peer status",
  );
  addStatus(peer, host);
  addInvite(peer, host);
  addJoin(peer, host);
  addCopyCommands(peer, host);
  addFailoverCommands(root, peer, host);
  addRemove(peer, host);
}

function addStatus(peer: Command, host: CliHost): void {
  const command = peer.command("status").description("The other server, the copy, and what needs attention.");
  withExample(command, "vigocli peer status --watch", "vigocli peer status -o json | jq .sending.lagMs");
  attachShow(command, host, async (session) => {
    const status = await askPair(session);
    const { name, pair, lostDatabase } = status;
    if (lostDatabase !== undefined) throw new Refused(lostDatabase);
    // The checks are run here only to learn which findings concern the pair. The server's own result is preferred.
    const own = [...pairFindings(status, {}), ...unservedFindings(status)].map(
      (one) => status.findings?.find(({ check }) => check === one.check) ?? one,
    );
    const partners = [pair.standby ?? [], pair.primaries].flat().map((partner) => partner.name);
    const failed = status.bolts.filter((bolt) => partners.includes(bolt.name) && bolt.marks.includes("disk failed"));
    const ofDisks = (status.findings ?? []).filter(
      ({ check }) => isAboutDisk(check, partners) || failed.some((bolt) => check === `peer ${bolt.name}`),
    );
    const problems = problemsOf([...own, ...ofDisks]);
    const lines = problems.flatMap(({ result, title = "", says, next }) => [
      [result, `${title}: ${says}`] as const,
      ["next", next] as const,
    ]);
    session.showFacts([...pairLines(status, pair), ...lines], { name, ...pair, problems }, name);
  });
}

type PeerInviteOptions = InitOptions & Pick<InviteOptions, "ttl" | "out">;

function addInvite(peer: Command, host: CliHost): void {
  const command = peer
    .command("invite")
    .description("Invite the other server. Only the invite goes to stdout; the first one comes with a recovery key.")
    .option("--ttl <duration>", "how long it may be used, 1m to 30d", "24h")
    .option("--out <file>", "write it to a new file (0600) instead of stdout")
    .option("--recovery-out <file>", "write the recovery key to a new file (0600) instead of showing it");
  withExample(command, "vigocli peer invite --recovery-out /media/usb/recovery.key --out invite.txt");
  attachMutation<PeerInviteOptions>(command, host, inPairWords(invitePeer));
}

/** A pair has a roster as a spanner does, so the first invite of a standalone server founds one before it is minted. */
async function invitePeer(session: Session, options: PeerInviteOptions): Promise<void> {
  const { mode, genesis, name, pair, lostDatabase } = await askPair(session);
  if (lostDatabase !== undefined) throw new Refused(lostDatabase);
  if (mode === "standalone" && genesis === null) {
    if (pair.standby === null)
      throw badUsage(
        `The first invite must come from the primary, but this server (${name}) is the standby.`,
        name,
        "run this command on the primary",
      );
    await beginPair(session, options);
    if (options.dryRun) {
      const would = `invite ${pair.standby.name}; ${pairingLoses}`;
      const json = { invite: null, bundle: null, code: null };
      return showOutcome(session, { would, done: "", facts: [], json, name: "" });
    }
  } else if (options.recoveryOut !== undefined) session.note("The recovery key stays the same; no file was written.");
  await invite(session, { ...options, patterns: [] }, () => {
    session.note(
      `The invite becomes invalid if this server (${name}) restarts. Next, on the other server: vigocli peer join --code-file FILE`,
    );
  });
}

const pairingLoses = "existing enrollment tokens become invalid";

/** Founds the pair. That cannot be undone, so it first checks the invite and the files, and says what is lost. */
async function beginPair(session: Session, options: PeerInviteOptions): Promise<void> {
  const { ttl, out, recoveryOut, dryRun } = options;
  const files = [out, recoveryOut].filter((file) => file !== undefined);
  const [first, second] = files.map((file) => resolve(session.host.workingFolder, file));
  if (first !== undefined && first === second)
    throw badUsage("--out and --recovery-out name the same file.", first, "name two different files");
  // This checks --ttl. That there is no spanner yet is the expected refusal.
  await session.ask("invite", { ttl, dryRun: true }).catch((caught: unknown) => {
    if (refusalIn(caught).code !== "NOT_IN_SPANNER_MODE") throw caught;
  });
  const preview = await Preview.of(session, { change: "init" });
  if (!dryRun) {
    for (const file of files) openSecretOutput(file, session.host).discard();
    preview.showBeforeQuestion();
    const effect = `Enrolled machines and the versions of the policy are kept, but ${pairingLoses}.`;
    // Scripts run this command without --yes, so only a terminal is asked.
    if (session.host.canConfirm && session.options.yes !== true) {
      session.complain(effect);
      await session.confirm("End those tokens, and begin the pair?", dryRun);
    } else session.note(effect);
  }
  const { key } = await foundSpanner(session, options);
  preview.show();
  if (dryRun) return;
  session.complain(sanitizeForTerminal(`recovery key: ${key}`));
  session.note(
    "Store the recovery key somewhere other than these two servers; it is never shown again. " +
      "If this server is lost, you need the key to remove the server from the pair.",
  );
}

function addJoin(peer: Command, host: CliHost): void {
  const command = withJoinOptions(peer.command("join").description("Join the server that made the invite."));
  withExample(command, "vigocli peer join --code-file invite.txt");
  const join: Action<JoinOptions> = async (session, options) => {
    const send = await prepareJoin(session, options, "peer join");
    const { name } = await askPair(session);
    const { bolt, sponsor, admit, warnings } = await send();
    if (!options.dryRun) await awaitPairing(session);
    const closed = options.dryRun ? [] : await closedPortWarnings(session);
    showOutcome(session, {
      would: `make ${name} join the server that invited it`,
      done: `Server ${name} has joined. Next: vigocli peer status`,
      facts: [["server", `${name} (${shortId(bolt)})`]],
      json: { bolt, sponsor, admit, warnings: [...warnings, ...closed] },
      name,
    });
    showWarnings(session, closed);
    if (!options.dryRun)
      session.note("Then back up both servers: an earlier backup restores a server that is not paired.");
  };
  attachMutation(command, host, inPairWords(join));
}

/**
 * Waits for what follows a join: the servers record each other as a pair, and a standalone primary claims its hosts.
 */
async function awaitPairing(session: Session): Promise<void> {
  await awaitBriefly(session, async () => {
    const { mode, bolts, standbys = {}, pair } = await askPair(session);
    const isPaired = [pair.standby, ...pair.primaries].some((other) => other?.state === "paired");
    return isPaired && (mode === "spanner" || bolts.some(({ id, patterns }) => id in standbys && patterns.length > 0));
  });
}

function addRemove(peer: Command, host: CliHost): void {
  const command = peer
    .command("remove")
    .description("Remove a lost server for good, which frees its place and its name. Its key can never come back.")
    .argument("<server>")
    .option("--recovery-key-file <file>", "a file with the recovery key, needed to remove the older of the two");
  withExample(
    command,
    "vigocli peer remove two",
    "vigocli peer remove one --recovery-key-file /media/usb/recovery.key",
  );
  const remove: Action<MutationOptions & { readonly recoveryKeyFile?: string }> = async (
    session,
    options,
    [bolt = ""],
  ) => {
    const { target, row, waiting, warnings } = await removeBolt(session, bolt, { ...options, cut: [] });
    showOutcome(session, {
      would: `remove ${bolt} for good`,
      done: `Server ${bolt} is removed. To add a replacement, run vigocli peer invite`,
      facts: [
        ["server", `${bolt} (${shortId(target)})`],
        ["left behind", waitingText(waiting)],
      ],
      json: { target, row, ...(waiting !== undefined && { waiting }), warnings },
      name: target,
    });
    await noteWhatIsLeft(session, target, options.dryRun);
  };
  attachMutation(command, host, inPairWords(remove));
}
