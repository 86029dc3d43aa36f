/**
 * Oracle I3, checked where a row is written: a bolt writes an ADMIT only for an invite that is open. The view discards
 * a second ADMIT of one invite, but by then its joiner has been told that it is a member.
 */
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { LimitationId } from "./gen/limitations.ts";
import type { Finding } from "./roster-checks.ts";

interface Invite {
  readonly expiresMs: number;
  /** The process that minted a bearer invite, which no other process may redeem; null for a key-bound invite. */
  readonly mintedIn: string | null;
  /** The disk on which the invite was revoked. Other servers, and that one after a restore, may not know of it. */
  revokedOn: string | null;
  /** The key that the invite is bound to, or has admitted. */
  key: BoltId | null;
}

export class Admissions {
  readonly #invites = new Map<RowId, Invite>();
  readonly #onExcuse: ((excuse: LimitationId) => void) | undefined;

  constructor(onExcuse?: (excuse: LimitationId) => void) {
    this.#onExcuse = onExcuse;
  }

  /** Checks a row that the bolt signed and stored. */
  onWritten(process: SimProcess, { id, body, wallMs }: Row): Finding[] {
    // Names one process: the index of its machine, and its epoch, which changes with every restart.
    const life = `${process.index} ${process.epoch()}`;
    const disk = `${process.index} ${process.disk.restores}`;
    if (body.kind === "mint") {
      const key = body.bound?.key ?? null;
      this.#invites.set(id, { expiresMs: body.expiresMs, mintedIn: key === null ? life : null, revokedOn: null, key });
    }
    const invite = "mint" in body ? this.#invites.get(body.mint) : undefined;
    if (invite === undefined) return [];
    if (body.kind === "revoke") invite.revokedOn = disk;
    if (body.kind !== "admit") return [];
    invite.key ??= body.key;
    const why = invite.revokedOn === disk ? "it had revoked" : whyClosed(invite, body.key, life, wallMs);
    if (why === null && invite.revokedOn !== null) this.#onExcuse?.("invite-revocation-unheard");
    return why === null ? [] : [["I3", `admitted ${body.name} by an invite that ${why}`]];
  }
}

function whyClosed(invite: Invite, key: BoltId, life: string, wallMs: number): string | null {
  if (invite.key !== key) return "belongs to another key";
  if (wallMs >= invite.expiresMs) return "had expired";
  return invite.mintedIn === null || invite.mintedIn === life ? null : "another process minted";
}
