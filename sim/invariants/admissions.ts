/**
 * Checks that a bolt writes an ADMIT only for an invite that is open (I3). The view discards a second
 * ADMIT of one invite, but by then its joiner has been told that it is a member.
 */
import type { Input } from "../../src/core/bolt/machine.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Row } from "../../src/core/roster/row.ts";
import type { SimProcess } from "../world/process.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { rowsWrittenIn } from "./logs.ts";

interface Invite {
  readonly expiresMs: number;
  /** The process that minted a bearer invite, which no other process may redeem; null for a key-bound invite. */
  readonly mintedIn: string | null;
  /** The disk on which the invite was revoked. Other servers, and that one after a restore, may not know of it yet. */
  revoked: { readonly disk: string; readonly by: SimProcess; readonly atUs: number } | null;
  /** The key that the invite is bound to, or has admitted. */
  key: BoltId | null;
}

export class Admissions implements Oracle {
  readonly #stage: Stage;
  readonly #invites = new Map<RowId, Invite>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type === "stored") for (const row of rowsWrittenIn(input, server)) this.#onWritten(server, row);
  }

  #onWritten(process: SimProcess, { id, body, wallMs }: Row): void {
    const { calm, loop } = this.#stage.world;
    // Names one process: the index of its machine, and its epoch, which changes with every restart.
    const life = `${process.index} ${process.epoch()}`;
    const disk = `${process.index} ${process.disk.restores}`;
    if (body.kind === "mint") {
      const key = body.bound?.key ?? null;
      this.#invites.set(id, { expiresMs: body.expiresMs, mintedIn: key === null ? life : null, revoked: null, key });
    }
    const invite = "mint" in body ? this.#invites.get(body.mint) : undefined;
    if (invite === undefined) return;
    if (body.kind === "revoke") invite.revoked = { disk, by: process, atUs: loop.nowUs };
    if (body.kind !== "admit") return;
    invite.key ??= body.key;
    const { revoked } = invite;
    const wrong = (why: string): void =>
      this.#stage.fail("I3", process, `admitted ${body.name} by an invite that ${why}`);
    const why = revoked?.disk === disk ? "it had revoked" : whyClosed(invite, body.key, life, wallMs);
    if (why !== null) return wrong(why);
    if (revoked === null) return;
    const areFellows = process.disk.restores === 0 && revoked.by.isServing() && lists(revoked.by, process);
    const hasHeard = areFellows && calm.hadTimeToSpread(revoked.atUs);
    if (this.#stage.judges("I3 a revocation had time to spread", hasHeard, "invite-revocation-unheard", [process]))
      wrong(`${revoked.by.name} had revoked long before, with no fault between them`);
  }
}

function lists(server: SimProcess, other: SimProcess): boolean {
  return server.bolt()?.roster.view().byId.get(other.id)?.standing.status === "member";
}

function whyClosed(invite: Invite, key: BoltId, life: string, wallMs: number): string | null {
  if (invite.key !== key) return "belongs to another key";
  if (wallMs >= invite.expiresMs) return "had expired";
  return invite.mintedIn === null || invite.mintedIn === life ? null : "another process minted";
}
