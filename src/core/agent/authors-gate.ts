/**
 * Keeps a bolt from giving this machine a policy that its authors have not signed (test/rules/AUTHORS.md). The agent
 * saves the list of authors that it trusts, and the number of the newest release that it took. While authors are on, a
 * catalog passes only if they have signed it for this hostname, for a run or a dry run. It is saved before it passes.
 */
import { cover } from "../kernel/coverage.ts";
import type { GuardOrder, HeldPolicy, SavedWork } from "./machine.ts";
import { followLists, isOn, judgeCatalog, passesOff, type Trust } from "../authors/judge.ts";
import { parseHead, pinText } from "../authors/release.ts";
import {
  ownSoftware,
  isServed,
  type AgentReply,
  type AgentRequest,
  type CheckIn,
  type Served,
} from "../fleet-model/agent.ts";
import type { DryRunCatalog } from "../fleet-model/dry-run.ts";
import { equalBytes, Malformed } from "../kernel/bytes.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { decodeCatalog } from "../policy/codec.ts";
import { catalogFingerprint, type Catalog } from "../policy/live.ts";
import type { SignedText } from "../policy/signing.ts";

/** What authors have signed for this machine. */
export interface SignedPolicy {
  readonly hostname: string;
  /** The version that the bolt reported; nothing depends on it. */
  readonly version: number;
  readonly number: number;
  readonly signers: readonly string[];
  readonly catalog: Uint8Array | null;
}

export interface SavedAuthors {
  readonly trust: Trust;
  /** Whether root has given the pin of this list, or of an earlier one that led to it. */
  readonly isPinned: boolean;
  readonly policy: SignedPolicy | null;
  /** The highest numbers of the dry runs made under this list, rising. */
  readonly dryRuns: readonly number[];
}

export const dryRunsKept = 64;

export interface GateHost {
  /** Stores the authors before it returns; the refusal when the disk does not take them. */
  save(saved: SavedAuthors): Refusal | null;
  /** A refusal as the one line that a run reports. */
  lineOf(refusal: Refusal): string;
}

/**
 * Caps the interval that a bolt sets. An agent without an answer runs after 1.25 intervals, which then is within a day.
 */
const intervalMaxMs = 18 * 3_600_000;

export const authorsLost: Refusal = {
  code: "AUTHORS_LOST",
  message: "Both copies of this machine's list of authors are damaged or gone, so it applies no policy.",
  next: "get the pin from `vigocli authors`, then run vigo authors reset --authors PIN",
};

function notSigned(message: string): Refusal {
  return {
    code: "POLICY_NOT_SIGNED",
    message,
    next: "compare the output of `vigo authors` here with `vigocli authors`",
  };
}

export class Gate {
  readonly #host: GateHost;
  /** What is on the disk. Null: this machine knows no authors. `lost`: it cannot be read. */
  #saved: SavedAuthors | "lost" | null;

  constructor(saved: SavedAuthors | "lost" | null, host: GateHost) {
    this.#saved = saved;
    this.#host = host;
  }

  isOn(): boolean {
    return this.#saved === "lost" || isOn(this.#saved?.trust ?? null);
  }

  /** Puts the signed policy into the saved work, whose own file may have fallen back to an older copy. */
  restore(work: SavedWork | null): SavedWork | null {
    const signed = this.sound()?.policy ?? null;
    if (signed === null) return work;
    const { version, catalog: bytes } = signed;
    const catalog = bytes === null ? null : { bytes, fingerprint: catalogFingerprint(bytes) };
    const replaced = work?.policy ?? null;
    const isOther = replaced?.catalog?.fingerprint !== catalog?.fingerprint;
    return { queue: [], last: null, ...work, policy: { version, catalog }, ...(isOther && { replaced }) };
  }

  /**
   * Adds to a check-in the pin of the list and release that this machine has. Number 0 asks the bolt for the release.
   */
  tell(request: CheckIn): CheckIn {
    const saved = this.sound();
    if (saved === null) return request;
    const number = saved.policy?.hostname === request.hostname ? saved.trust.number : 0;
    return { ...request, software: { ...ownSoftware, authors: pinText({ list: saved.trust.list, number }) } };
  }

  /**
   * Checks any reply. Only the owner's reply to a check-in may serve a policy; while authors are on, any other such
   * reply is turned into a refusal.
   */
  screen(reply: AgentReply, request: AgentRequest, held: HeldPolicy | null): AgentReply {
    if (!isServed(reply)) return reply;
    if (request.type === "check-in" && request.adoptionRequest === null)
      return this.pass(reply, request.hostname, held);
    const refusal = { code: "ANSWER_INVALID", message: "The bolt serves a policy where none was asked for." } as const;
    return this.isOn() ? { type: "refused", refusal } : reply;
  }

  /**
   * Checks the owner's reply to a check-in, and returns it as the core may use it. A policy that is not properly signed
   * becomes a `same` reply, so that the agent keeps `held`, the policy that it has.
   */
  pass(reply: Served, hostname: Hostname, held: HeldPolicy | null): Served {
    if (this.#saved === null && reply.signing === undefined) return reply;
    const wasSigned = this.isOn() && this.whyNotHeld(held?.catalog?.bytes ?? null, hostname) === null;
    const verdict = this.#take(reply, hostname, held);
    if (!this.isOn()) return reply;
    const { fallback, wantsRun, wantsFacts, push, guard, pauses } = reply;
    const nextMs = Math.min(reply.nextMs, intervalMaxMs);
    const spreadMs = Math.min(reply.spreadMs, intervalMaxMs);
    if (verdict === "pass") return { ...reply, nextMs, spreadMs, checked: { refused: null, wasSigned } };
    const version = reply.type === "policy" ? reply.version : (held?.version ?? 0);
    const refused = verdict === "behind" ? null : { version, why: this.#host.lineOf(verdict) };
    return {
      type: "same",
      nextMs,
      spreadMs,
      fallback,
      wantsRun,
      push,
      ...(wantsFacts && { wantsFacts }),
      ...(guard && { guard }),
      ...(pauses && { pauses }),
      checked: { refused },
    };
  }

  /**
   * Judges the reply, and saves a newly accepted release. `behind` means that the bolt's release was signed under an
   * earlier list of authors; it is ignored without being reported as a refusal.
   */
  #take(reply: Served, hostname: Hostname, held: HeldPolicy | null): Refusal | "pass" | "behind" {
    if (this.#saved === "lost") return authorsLost;
    const { signing } = reply;
    const unsaved = this.#keepList(signing?.lists ?? []);
    if (unsaved !== null) return unsaved;
    const saved = this.sound();
    const release = signing?.release ?? null;
    if (saved === null || !this.isOn() || (reply.type === "same" && release === null)) return "pass";
    const { trust, policy } = saved;
    const offered = reply.type === "policy" ? reply : held;
    const catalog = offered?.catalog?.bytes ?? null;
    const approval = judgeCatalog(trust, { signing, catalog, hostname });
    if (typeof approval === "string") {
      // A bolt that has not heard of the newest list cannot know that it is behind.
      const list = release === null ? undefined : parseHead(release.bytes)?.list;
      if (policy?.hostname === hostname && trust.terms?.after.some((hash) => hash === list) === true) {
        cover("a machine knew a later list of authors than its bolt");
        return "behind";
      }
      return notSigned(`The bolt offered ${approval}, so this machine keeps its current policy.`);
    }
    if (approval.id === trust.id && policy?.hostname === hostname) return "pass";
    // The core keeps its catalog if it cannot read the new one, and reports why (SK-5).
    const isUnreadable = catalog !== null && decodeCatalog(catalog) instanceof Malformed;
    if (isUnreadable && (held?.catalog ?? null) !== null) return "pass";
    const { number, id, signers } = approval;
    const signed = { hostname, version: offered?.version ?? 0, number, signers, catalog };
    return this.#keep({ ...saved, trust: { ...trust, number, id }, policy: signed }) ?? "pass";
  }

  /** Follows the signed changes to the list of authors that the bolt has sent, and saves the result if it is new. */
  #keepList(lists: readonly SignedText[]): Refusal | null {
    const saved = this.sound();
    const trust = followLists(saved?.trust ?? null, lists);
    if (trust === null || trust === saved?.trust) return null;
    const policy = isOn(trust) ? (saved?.policy ?? null) : null;
    const isPinned = saved?.isPinned === true && !passesOff(saved.trust, lists);
    return this.#keep({ isPinned, policy, trust, dryRuns: [] });
  }

  #keep(saved: SavedAuthors): Refusal | null {
    const unsaved = this.#host.save(saved);
    if (unsaved === null) this.#saved = saved;
    return unsaved;
  }

  /** The saved authors, with `lost` read as none. */
  sound(): SavedAuthors | null {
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

  /** The same for a run. A guard goes back only to a catalog that was signed when the machine held it. */
  whyNotApplied({ catalog, guard }: { catalog: Catalog; guard?: GuardOrder }, hostname: string): Refusal | null {
    const isVouched = guard?.type === "undo" && guard.isOwnCatalog && this.#saved !== "lost";
    return isVouched ? null : this.whyNotHeld(catalog.bytes, hostname);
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
    return this.#keep({ ...saved, dryRuns });
  }
}

function notLookedAt(offered: string): Refusal {
  return notSigned(`The bolt offered ${offered}; nothing of it was looked at.`);
}
