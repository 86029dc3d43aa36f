/**
 * Reads what an author works with: versions of the policy from a bolt, and the stacks/ folder on this machine. The bolt
 * may be stolen, so signatures are checked here and compared with what vigocli has seen before (AU-19).
 */
import { existsSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { readStacksFolder } from "../../../adapters/compiler/folder.ts";
import type { FolderWarnings } from "../../../adapters/compiler/rollout.ts";
import { unsafeStacks } from "../../../adapters/compiler/writers.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { isUnderWay } from "../../../adapters/status/rollout-text.ts";
import { problemText, summaryOfProblems, warningText } from "../../../adapters/yaml/problem.ts";
import { parseLists, type AuthorList } from "../../../core/authors/list.ts";
import { pinText } from "../../../core/authors/release.ts";
import { positionOf, type VersionPosition } from "../../../core/authors/position.ts";
import { Malformed } from "../../../core/kernel/bytes.ts";
import { decodeSigning } from "../../../core/policy/codec.ts";
import { whyEditionNeeded } from "../../../core/policy/edition-change.ts";
import { policyDigest } from "../../../core/policy/live.ts";
import type { Policy } from "../../../core/policy/policy.ts";
import type { Signing } from "../../../core/policy/signing.ts";
import { authorsOff } from "../../../core/protocol/policy.ts";
import { validPolicy } from "../../../core/rooms/policy/policy/policy-cache.ts";
import { versionUnreadable } from "../../../core/rooms/policy/policy/refusals.ts";
import { bytesOfHex } from "../../admin-api/words.ts";
import { localConfig } from "../server/local-server.ts";
import { refusalIn, type Session } from "../session.ts";
import { acceptLive, remembered } from "./memory.ts";

/** A version of the policy as a bolt sent it. */
export interface Fetched {
  readonly version: number;
  /** The digest of the policy. It is empty, and so is the policy, when nothing was published. */
  readonly tree: string;
  readonly policy: Policy;
  /** The number of a newer version that is live but has not reached this bolt. */
  readonly unseen: number | null;
  /** Who signed it, and under which list of authors; null for a policy without signatures. */
  readonly position: VersionPosition | null;
  readonly lists: readonly AuthorList[];
}

/** A version that was published while authors are on. */
export interface SignedVersion extends Fetched {
  readonly position: VersionPosition;
  readonly list: AuthorList;
}

/** Fetches the named version, or else the live one. It does not check who signed it. */
export async function fetchVersion(session: Session, named?: string): Promise<Fetched> {
  const { version, bytes: hex, unseen } = await session.ask("config-export", { version: named });
  const bytes = hex === null ? null : bytesOfHex(hex);
  const policy: Policy | Malformed = bytes === null ? { lines: [], crates: [], sources: [] } : validPolicy(bytes);
  if (policy instanceof Malformed) throw new Refused(versionUnreadable(version, policy.message));
  const { signing } = policy;
  const position = signing === undefined ? null : positionOf(signing);
  return {
    version,
    tree: bytes === null ? "" : policyDigest(bytes),
    policy,
    unseen,
    position,
    lists: parseLists(signing?.lists ?? []),
  };
}

/**
 * Fetches the live version. Throws `Refused` if signatures are missing, or if it contradicts what vigocli has seen
 * before (`acceptLive`). `allowsConflict` tolerates a list of authors that differs from that of another bolt.
 */
export async function fetchLive(session: Session, allowsConflict = false): Promise<Fetched> {
  const live = await fetchVersion(session);
  requireSignedLive(session, live.position, live.lists, allowsConflict);
  return live;
}

/** A null `position` means that the bolt shows no authors. `acceptLive` refuses that if it has shown some before. */
function requireSignedLive(
  session: Session,
  position: VersionPosition | null,
  lists: Signing["lists"],
  allowsConflict: boolean,
): void {
  if (position === null || position.missing === 0) return acceptLive(session, position, lists, allowsConflict);
  const message = "This bolt shows a policy as live that its authors have not signed.";
  throw new Refused({ code: "POLICY_NOT_SIGNED", message, next: "use another bolt; this one may be compromised" });
}

/** Throws `Refused` if a folder would change the edition of a crate without saying so. */
export function requireEditions(live: Policy, own: Policy): void {
  const refusal = whyEditionNeeded(live, own);
  if (refusal !== null) throw new Refused(refusal);
}

/** Throws `Refused` when authors are off in this version, or the bolt serves none. */
export function withAuthors(fetched: Fetched): SignedVersion {
  const { position } = fetched;
  const list = fetched.lists.at(-1);
  if (fetched.tree === "") {
    const next = `if it had one, an author can run \`vigocli authors restore\`. Otherwise ${authorsOff.next}`;
    throw new Refused({ ...authorsOff, message: "No signed policy is live on this server.", next });
  }
  if (position?.isOn !== true || list === undefined) throw new Refused(authorsOff);
  return { ...fetched, position, list };
}

export interface LiveAuthors {
  readonly isOn: boolean;
  readonly signing: Signing | null;
  readonly position: VersionPosition | null;
}

/** Fetches and checks the live lists and release without the policy itself, which not every role may read. */
export async function askAuthors(session: Session): Promise<LiveAuthors> {
  const { isOn, signing: hex } = await session.ask("authors", {});
  const read = hex === null ? null : decodeSigning(bytesOfHex(hex));
  const signing = read instanceof Malformed ? null : read;
  const position = signing === null ? null : positionOf(signing);
  requireSignedLive(session, position, signing?.lists ?? [], true);
  return { isOn: isOn || position?.isOn === true, signing, position };
}

/**
 * The option ` --authors PIN` for `vigo enroll`, or nothing while authors are off (AU-16). If the bolt's answer is
 * refused, the pin is the one that vigocli remembers, so that a bolt cannot make new machines enroll without it.
 */
export async function authorsOption(session: Session): Promise<string> {
  const asked = await askAuthors(session).catch(refusalIn);
  const position = "position" in asked ? asked.position : remembered(session);
  if (position?.isOn !== true) return "";
  await warnOfNewPin(session);
  return ` --authors ${pinText(position)}`;
}

/**
 * Warns that the pin of the live release is too new for a frozen version or the base of a rollout. Nothing that authors
 * sign says which release that is, so a pin with its number would let a stolen bolt choose any old one for new machines.
 */
export async function warnOfNewPin(session: Session): Promise<void> {
  const listed = await session.ask("pauses", {}).catch(refusalIn);
  if ("pauses" in listed && listed.pauses.some(({ kind }) => kind === "freeze"))
    session.note(
      "Warning: a freeze is in force. If a version was published since it began, a frozen machine with this pin " +
        "has no policy until it ends. To avoid that, use a pin from before the freeze.",
    );
  const asked = await session.ask("rollout-status", {}).catch(refusalIn);
  const rollout = "rollout" in asked ? asked.rollout : null;
  if (rollout === null || rollout.base === null || !isUnderWay(rollout)) return;
  session.note(
    `Warning: version ${rollout.version} is being rolled out. A machine with this pin refuses version ${rollout.base}, ` +
      "and has no policy until its wave begins. To avoid that, enroll the machine after the rollout has finished. " +
      "If authors were on before the rollout, you can use a pin from that time instead.",
  );
}

/**
 * The user's stacks folder: the named one, else ./stacks. On a server's own host without ./stacks, it is the server's.
 */
export function ownStacks(
  { host, options }: Session,
  named: string | undefined,
): { readonly folder: string; readonly isServers: boolean } {
  const folder = resolve(host.workingFolder, named ?? "stacks");
  const servers = options.server === undefined ? join(localConfig(options, host).dataDir, "stacks") : null;
  const isServers = servers !== null && (folder === servers || (named === undefined && !existsSync(folder)));
  return { folder: isServers ? servers : folder, isServers };
}

/** Reads and checks the policy in a folder. `warned` is for the answer to its publish. */
export function readOwnStacks(folder: string): {
  readonly policy: Policy;
  readonly warned: FolderWarnings;
} {
  if (!existsSync(folder)) {
    const message = "The policy is read on this machine, and there is no such folder.";
    throw new Refused({
      code: "FILE_MISSING",
      message,
      value: folder,
      next: "run `vigocli config pull`, or specify the folder with --stacks DIR",
    });
  }
  const unsafe = unsafeStacks(folder, statSync(folder));
  if (unsafe !== null) throw new Refused(unsafe);
  const read = readStacksFolder(folder);
  if (!read.ok)
    throw new Refused({ ...summaryOfProblems(read.problems, folder), details: read.problems.map(problemText) });
  return { policy: read.policy, warned: { warnings: read.warnings.map(warningText), planFile: read.planFile } };
}
