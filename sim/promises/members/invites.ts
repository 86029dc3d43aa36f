/** Checks invites (P6): the state of each, by the rows and the clock of the bolt that is asked (AD-2 to AD-6). */
import type { RowId } from "../../../src/core/kernel/id.ts";
import type { InviteReport, InviteState } from "../../../src/core/protocol/membership.ts";
import type { Scene } from "../judge.ts";
import type { MemberList, RowOf } from "./member-list.ts";
import { differences, reportOf, type BoltView } from "./bolt-views.ts";

/** The invites whose ids begin with this text. */
export function invitesNamed(list: MemberList, text: string): RowOf<"mint">[] {
  return list.all("mint").filter(({ id }) => text !== "" && id.startsWith(text.toLowerCase()));
}

export function usesOf(list: MemberList, mint: RowId): RowOf<"admit">[] {
  return list.all("admit").filter(({ body }) => body.mint === mint);
}

/** Which reasons close an invite. A reason is undefined where this bolt need not know it. */
export function closedBy(
  scene: Scene,
  view: BoltView,
  mint: RowOf<"mint">,
): Record<Exclude<InviteState, "open">, boolean | undefined> {
  const { world, history } = scene;
  const { list, server } = view;
  const hasRestarted = (): boolean | undefined => {
    const made = history.requests.find(({ answer }) => answer?.type === "invited" && answer.bundle?.mint === mint.id);
    if (made === undefined || world.processes.filter(({ id }) => id === mint.origin).length > 1) return undefined;
    // A bolt that finds that it was restored begins anew, as at a restart.
    const isRestored = history.hasRewoundSince(0, [made.to]);
    const own = isRestored ? made.to.status()?.bolts.find(({ id }) => id === mint.origin) : undefined;
    // Another bolt learns of a restart by a heartbeat.
    const hasHeardLater = (reportOf(view, mint.origin)?.incarnation ?? 0) > mint.incarnation;
    if (made.epoch !== made.to.epoch() || (own?.incarnation ?? 0) > mint.incarnation)
      return made.to === server || hasHeardLater ? true : undefined;
    const isVoided = isRestored && hasHeardLater;
    scene.judges("P6 no restore has voided an invite", !isVoided, "invite-listed-void", [server]);
    return isRestored && (hasHeardLater || hasRivalBranch(list, mint)) ? undefined : false;
  };
  // A bolt notices a jump of its clock late, and keeps its own time when the clock goes back or stands still.
  const hasWrongClock = history.events.some(
    (event) =>
      "fault" in event &&
      (event.fault === "clock-jump" || event.fault === "clock-freeze") &&
      event.bolt === server.name,
  );
  const leftMs = mint.body.expiresMs - server.clock.wallMs(world.loop.nowUs);
  return {
    spent: usesOf(list, mint.id).length > 0,
    revoked: list.counting("revoke").some(({ origin, body }) => body.mint === mint.id && origin === mint.origin),
    expired: hasWrongClock || Math.abs(leftMs) < 10 ? undefined : leftMs < 0,
    void: !list.counts(mint.id) || (mint.body.bound === null && (!list.isMember(mint.origin) || hasRestarted())),
  };
}

/** What is wrong in reports that should be about these invites. */
export function wrongInInvites(
  scene: Scene,
  view: BoltView,
  mints: readonly RowOf<"mint">[],
  reports: readonly InviteReport[],
): string[] {
  if (mints.length !== reports.length) return [`shows ${reports.length} invites, not ${mints.length}`];
  return mints.flatMap((mint, at) => {
    const report = reports[at];
    if (report === undefined) return [];
    const closed = closedBy(scene, view, mint);
    const states = (["spent", "revoked", "expired", "void"] as const).filter(
      (state) => closed[state] ?? report.state === state,
    );
    const uses = usesOf(view.list, mint.id);
    return differences("an invite", report, {
      id: mint.id,
      minter: mint.origin,
      mode: mint.body.bound === null ? "bearer" : "key-bound",
      state: states[0] ?? "open",
      expiresMs: mint.body.expiresMs,
      boundTo: mint.body.bound,
      admitted: (uses.find((one) => view.list.admits(one)) ?? uses[0])?.body.key ?? null,
    });
  });
}

/** Whether the log of the minter has a branch without the invite, on which it may go on. */
function hasRivalBranch(list: MemberList, { id, origin, seq }: RowOf<"mint">): boolean {
  return [...list.rows.values()].some((row) => row.origin === origin && row.seq >= seq && !list.isWithin(id, [row.id]));
}
