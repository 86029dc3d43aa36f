/**
 * Detects that a server has lost its database. The host records, beside the key, which spanner the key belongs to, and
 * passes that in at a start without rows. Such a server founds no spanner, so that its machines never end up in a new,
 * empty one (AD-28).
 *
 *   member --its database is gone--> lost --a backup, its standby's copy, or a join that proves its key--> member
 */
import type { BoltId, RowId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { noPeers } from "../../../protocol/pair.ts";
import type { Phase } from "../../../protocol/status.ts";
import type { Roster } from "../../../roster/roster.ts";
import type { Belonging, World } from "../../context.ts";
import { lostBelonging } from "../../storage.ts";

/**
 * What the host must record beside the key; null while the key has never been on the roster. `phase` is that of the
 * running server, which can know that it is out by a row that it cannot store (standing.ts).
 */
export function belongingIn(roster: Pick<Roster, "view" | "profile">, self: BoltId, phase?: Phase): Belonging | null {
  const view = roster.view();
  const own = view.byId.get(self);
  if (view.genesis === null || own === undefined) return null;
  const seat = view.members.some(({ id }) => id !== self) ? "member" : "alone";
  const was = [own.standing.status, phase].some((one) => one === "left" || one === "removed") ? "out" : seat;
  return { genesis: view.genesis, was, revoked: roster.profile(self)?.message.revoked ?? [] };
}

/** Why this server serves nothing, and what helps; null unless it has lost its database. */
export function whyLost({ config, roster }: Pick<World, "config" | "roster">): Refusal | null {
  const was = lostBelonging({ config, roster })?.was;
  if (was === undefined) return null;
  const isSpanner = config.mode === "spanner";
  const group = isSpanner ? "a spanner" : "a pair";
  const past = { alone: "has run with this key before", member: `is a member of ${group}`, out: `was in ${group}` };
  return { code: "DATABASE_LOST", message: `This server has lost its database; it ${past[was]}.`, next: adviceFor() };

  function adviceFor(): string {
    if (was === "out")
      return isSpanner
        ? "stop vigosrv, then run vigocli spanner identity --new --lost"
        : "start it on an empty data directory";
    const { standby, standbyOf, sync } = config.peers ?? noPeers;
    const canAsk = was === "member" && (isSpanner || standby !== null || standbyOf.length > 0);
    // Its writes would wait for a standby that it does not dial before it has joined.
    const first = sync === "one" && standby !== null ? "set peers.sync to none and reload, then " : "";
    const founding = isSpanner ? ", then run vigocli spanner init" : "";
    const otherwise = canAsk
      ? `${first}run vigocli ${isSpanner ? "spanner bolt" : "peer"} join --again`
      : `you can start with no data: delete bolt/member.json in its data directory and restart vigosrv${founding}`;
    return `stop vigosrv, then run \`vigocli backup restore FILE --replace\`. If you have no backup, ${otherwise}`;
  }
}

/** Refuses a join into another spanner if the lost database had other members, as GR-4 does when it is not lost. */
export function whyBoundElsewhere(genesis: RowId, world: World): Refusal | null {
  const { former } = world.config;
  return former?.was === "alone" || former?.genesis === genesis ? null : whyLost(world);
}
