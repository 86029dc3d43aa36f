/**
 * Keeps a bolt from giving this machine a policy that its authors have not signed (docs/rules/AUTHORS.md). The agent
 * saves the list of authors that it trusts, and the number of the newest release that it took. While authors are on, a
 * catalog passes only if they have signed it for this hostname, for a run or a dry run. It is saved before it passes.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import type { HeldPolicy, SavedWork } from "../../../core/agent/machine.ts";
import { followLists, isOn, judgeCatalog, passesOff } from "../../../core/authors/judge.ts";
import { parseHead, pinText } from "../../../core/authors/release.ts";
import { ownSoftware, type CheckIn, type Served } from "../../../core/fleet-model/agent.ts";
import type { DryRunCatalog } from "../../../core/fleet-model/dry-run.ts";
import { equalBytes, Malformed } from "../../../core/kernel/bytes.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { Hostname } from "../../../core/pattern/hostname.ts";
import { decodeCatalog } from "../../../core/policy/codec.ts";
import { catalogFingerprint } from "../../../core/policy/live.ts";
import type { SignedText } from "../../../core/policy/signing.ts";
import { refusalLine } from "../resources/resource-refusal.ts";
import { dryRunsKept, isSavedWhole, loadAuthors, saveAuthors, type SavedAuthors } from "./saved.ts";

/**
 * Caps the interval that a bolt sets. An agent without an answer runs after 1.25 intervals, which then is within a day.
 */
const intervalMaxMs = 18 * 3_600_000;

export const authorsLost: Refusal = {
  code: "AUTHORS_LOST",
  message: "Both copies of this machine's list of authors are damaged or gone, so it applies no policy.",
  next: "vigo authors reset --authors PIN, with the pin that vigocli authors shows",
};

function notSigned(message: string): Refusal {
  return { code: "POLICY_NOT_SIGNED", message, next: "compare vigo authors here with vigocli authors" };
}

export class AuthorsGate {
  readonly #folder: string;
  /** What is on the disk, in two copies. Null: this machine knows no authors. `lost`: neither copy can be read. */
  #saved: SavedAuthors | "lost" | null;

  constructor(stateFolder: string) {
    this.#folder = stateFolder;
    this.#saved = loadAuthors(stateFolder);
  }

  isOn(): boolean {
    return this.#saved === "lost" || isOn(this.#saved?.trust ?? null);
  }

  /** Rewrites the two copies on the disk if one is damaged or differs. Throws `Refused` with the codes of storage. */
  repair(): void {
    const saved = this.#sound();
    if (saved !== null && !isSavedWhole(this.#folder)) saveAuthors(this.#folder, saved);
  }

  /** Puts the signed policy into the saved work, whose own file may have fallen back to an older copy. */
  restore(work: SavedWork | null): SavedWork | null {
    const signed = this.#sound()?.policy ?? null;
    if (signed === null) return work;
    const { version, catalog: bytes } = signed;
    const catalog = bytes === null ? null : { bytes, fingerprint: catalogFingerprint(bytes) };
    return { queue: [], last: null, ...work, policy: { version, catalog } };
  }

  /**
   * Adds to a check-in the pin of the list and release that this machine has. Number 0 asks the bolt for the release.
   */
  tell(request: CheckIn): CheckIn {
    const saved = this.#sound();
    if (saved === null) return request;
    const number = saved.policy?.hostname === request.hostname ? saved.trust.number : 0;
    return { ...request, software: { ...ownSoftware, authors: pinText({ list: saved.trust.list, number }) } };
  }

  /**
   * Checks the owner's reply to a check-in, and returns it as the core may use it. A policy that is not properly signed
   * becomes a `same` reply, so that the agent keeps `held`, the policy that it has.
   */
  pass(reply: Served, hostname: Hostname, held: HeldPolicy | null): Served {
    if (this.#saved === null && reply.signing === undefined) return reply;
    const verdict = orRefusal(() => this.#take(reply, hostname, held));
    if (!this.isOn()) return reply;
    const { fallback, wantsRun, push } = reply;
    const nextMs = Math.min(reply.nextMs, intervalMaxMs);
    const spreadMs = Math.min(reply.spreadMs, intervalMaxMs);
    if (verdict === "pass") return { ...reply, nextMs, spreadMs, checked: { refused: null } };
    const version = reply.type === "policy" ? reply.version : (held?.version ?? 0);
    const refused = verdict === "behind" ? null : { version, why: refusalLine(verdict) };
    return { type: "same", nextMs, spreadMs, fallback, wantsRun, push, checked: { refused } };
  }

  /**
   * Judges the reply, and saves a newly accepted release. `behind` means that the bolt's release was signed under an
   * earlier list of authors; it is ignored without being reported as a refusal.
   */
  #take(reply: Served, hostname: Hostname, held: HeldPolicy | null): Refusal | "pass" | "behind" {
    if (this.#saved === "lost") return authorsLost;
    const { signing } = reply;
    const saved = this.#keepList(signing?.lists ?? []);
    const release = signing?.release ?? null;
    if (saved === null || !this.isOn() || (reply.type === "same" && release === null)) return "pass";
    const { trust, policy } = saved;
    const offered = reply.type === "policy" ? reply : held;
    const catalog = offered?.catalog?.bytes ?? null;
    const approval = judgeCatalog(trust, { signing, catalog, hostname });
    if (typeof approval === "string") {
      // A bolt that has not heard of the newest list cannot know that it is behind.
      const list = release === null ? undefined : parseHead(release.bytes)?.list;
      if (policy?.hostname === hostname && trust.terms?.after.some((hash) => hash === list) === true) return "behind";
      return notSigned(`The bolt offered ${approval}; the policy held stays.`);
    }
    if (approval.id === trust.id && policy?.hostname === hostname) return "pass";
    // The core keeps its catalog if it cannot read the new one, and reports why (SK-5).
    const isUnreadable = catalog !== null && decodeCatalog(catalog) instanceof Malformed;
    if (isUnreadable && (held?.catalog ?? null) !== null) return "pass";
    const { number, id, signers } = approval;
    const signed = { hostname, version: offered?.version ?? 0, number, signers, catalog };
    this.#keep({ ...saved, trust: { ...trust, number, id }, policy: signed });
    return "pass";
  }

  /** Follows the signed changes to the list of authors that the bolt has sent, and saves the result if it is new. */
  #keepList(lists: readonly SignedText[]): SavedAuthors | null {
    const saved = this.#sound();
    const trust = followLists(saved?.trust ?? null, lists);
    if (trust === null || trust === saved?.trust) return saved;
    const policy = isOn(trust) ? (saved?.policy ?? null) : null;
    const isPinned = saved?.isPinned === true && !passesOff(saved.trust, lists);
    return this.#keep({ isPinned, policy, trust, dryRuns: [] });
  }

  #keep(saved: SavedAuthors): SavedAuthors {
    saveAuthors(this.#folder, saved);
    return (this.#saved = saved);
  }

  /** The saved authors, with `lost` read as none. */
  #sound(): SavedAuthors | null {
    return this.#saved === "lost" ? null : this.#saved;
  }

  /** Why the catalog that the agent holds must not be used, as after a rename; null when it may. */
  whyNotHeld(catalog: Uint8Array | null, hostname: string): Refusal | null {
    if (this.#saved === "lost") return authorsLost;
    if (!this.isOn()) return null;
    const signed = this.#saved?.policy;
    const none = new Uint8Array(0);
    if (signed?.hostname === hostname && equalBytes(signed.catalog ?? none, catalog ?? none)) return null;
    return notSigned(`No bolt has brought a release for ${hostname} yet, so the policy held is not used.`);
  }

  /**
   * Why `vigo run --dry-run` must not use this catalog; null if it may. Writes nothing. `isNamed` means that the user
   * has asked for a version by `--policy`, so an older release is accepted too.
   */
  whyNotPublished({ signing, catalog }: DryRunCatalog, hostname: Hostname, isNamed: boolean): Refusal | null {
    if (this.#saved === "lost") return authorsLost;
    const trust = this.isOn() ? followLists(this.#saved?.trust ?? null, signing?.lists ?? []) : null;
    if (trust === null || !isOn(trust)) return null;
    const approval = judgeCatalog(isNamed ? { ...trust, number: 0 } : trust, { signing, catalog, hostname });
    return typeof approval === "string" ? notLookedAt(approval) : null;
  }

  /** Why a dry run that a bolt asks for is refused; null if it may run. Each signature allows one dry run. */
  whyNotJob({ signing, catalog }: DryRunCatalog, hostname: Hostname): Refusal | null {
    const saved = this.#saved;
    if (saved === "lost") return authorsLost;
    if (saved === null || !this.isOn()) return null;
    const approval = judgeCatalog(saved.trust, { signing, catalog, hostname }, "vigo-dry-run");
    if (typeof approval === "string") return notLookedAt(approval);
    const dryRuns = [...saved.dryRuns, approval.number].sort((a, b) => a - b).slice(-dryRunsKept);
    // Only the highest numbers are remembered, so a number below all of them may have been used, and is refused too.
    if (saved.dryRuns.includes(approval.number) || !dryRuns.includes(approval.number))
      return notLookedAt("a dry run that was made before");
    return orRefusal(() => {
      this.#keep({ ...saved, dryRuns });
      return null;
    });
  }
}

function notLookedAt(offered: string): Refusal {
  return notSigned(`The bolt offered ${offered}; nothing of it was looked at.`);
}

function orRefusal<T>(work: () => T): T | Refusal {
  try {
    return work();
  } catch (caught) {
    if (caught instanceof Refused) return caught.refusal;
    throw caught;
  }
}
