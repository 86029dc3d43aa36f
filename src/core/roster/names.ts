/** The names by which operators see bolts and refer to them. */
import type { BoltId } from "../kernel/id.ts";
import { done, refused, type Outcome } from "../kernel/refusal.ts";
import type { Roster } from "./roster.ts";
import type { Pairing } from "./row.ts";
import { isStandalone, type Member, type RosterView } from "./view.ts";

interface NamedWorld {
  readonly self: BoltId | null;
  readonly roster: Pick<Roster, "view">;
  readonly config: { readonly name: string };
}

/** The name of a bolt, or the beginning of its key if it has none. A recovery key is shown as "the recovery key". */
export function nameIn({ byId, recoveryKeys }: RosterView, bolt: BoltId): string {
  return byId.get(bolt)?.name ?? (recoveryKeys.has(bolt) ? "the recovery key" : bolt.slice(0, 12));
}

/** Like `nameIn`, with the current view of the roster. */
export function nameOf({ roster }: { readonly roster: Pick<Roster, "view"> }, bolt: BoltId): string {
  return nameIn(roster.view(), bolt);
}

/** The name of this bolt on the member list, or its configured name if it is standalone or not on the list. */
export function ownName({ self, roster, config }: NamedWorld): string {
  const view = roster.view();
  const member = self === null || isStandalone(view) ? undefined : view.byId.get(self);
  return member?.name ?? config.name;
}

/**
 * Finds the bolt with this name or key, or with this unambiguous prefix of either. An exact match wins over a prefix,
 * and a member over a former member. Refuses with `BOLT_UNKNOWN` or `BOLT_AMBIGUOUS`.
 */
export function findBolt(view: RosterView, text: string): Outcome<Member> {
  const wanted = text.toLowerCase();
  const whole = view.byId.get(wanted as BoltId) ?? only(view.members, (member) => member.name === wanted);
  if (whole !== undefined) return done(whole);
  const named = view.admitted.filter((member) => member.name === wanted);
  const matching = named.length > 0 ? named : membersWithPrefix(view, wanted);
  const first = matching[0];
  if (first === undefined || wanted === "") {
    return refused({
      code: "BOLT_UNKNOWN",
      message: "No bolt on the member list has this name or key prefix.",
      value: text,
      next: "vigocli spanner bolt list",
    });
  }
  if (matching.length === 1) return done(first);
  return refused({
    code: "BOLT_AMBIGUOUS",
    message: `${matching.length} bolts match; give more of the key: ${matching.slice(0, 4).map(describe).join(", ")}.`,
    value: text,
    next: "vigocli spanner bolt list -o wide",
  });
}

/**
 * Finds a bolt by its exact name or key, because a prefix would match bolts with similar names. A former member is
 * found too, unless a member has the same name.
 */
export function boltNamed(text: string, { byId, members, admitted }: RosterView): BoltId | undefined {
  const wanted = text.toLowerCase();
  if (byId.has(wanted as BoltId)) return wanted as BoltId;
  const among = members.some(({ name }) => name === wanted) ? members : admitted;
  const [first, second] = among.filter(({ name }) => name === wanted);
  return second === undefined ? first?.id : undefined;
}

/** The members whose name or key has this prefix; former members only when no current one matches. */
function membersWithPrefix(view: RosterView, wanted: string): readonly Member[] {
  const members = view.members.filter((member) => hasPrefix(member, wanted));
  return members.length > 0 ? members : view.admitted.filter((member) => hasPrefix(member, wanted));
}

function hasPrefix(member: Member, wanted: string): boolean {
  return member.id.startsWith(wanted) || member.name.startsWith(wanted);
}

function describe(member: Member): string {
  return `${member.name} (${member.id.slice(0, 12)})`;
}

function only(members: readonly Member[], fits: (member: Member) => boolean): Member | undefined {
  const found = members.filter(fits);
  return found.length === 1 ? found[0] : undefined;
}

/**
 * The keys of the standby and the primaries that server.yaml names, whether or not they name this bolt in return.
 * Unknown names, and this bolt's own, are left out.
 */
export function namedPeers(
  peers: { readonly standby: string | null; readonly standbyOf: readonly string[] },
  view: RosterView,
  self: BoltId | null,
): Pairing {
  const keys = (texts: readonly string[]): BoltId[] => [
    ...new Set(texts.flatMap((text) => boltNamed(text, view) ?? []).filter((bolt) => bolt !== self)),
  ];
  return { standby: keys(peers.standby === null ? [] : [peers.standby])[0] ?? null, primaries: keys(peers.standbyOf) };
}
