/**
 * Finds a person who has signed in through a provider, and ends their sign-ins at all bolts. Unlike the name of an
 * access token, a person's name means the same at every bolt.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import { invariant } from "../../../core/kernel/assert.ts";
import type { Actor } from "../../../core/protocol/access.ts";
import { personIdOf } from "../../../core/protocol/sign-ins.ts";
import type { ServerParts } from "../server-parts.ts";
import { labelOf } from "../sign-in/claims.ts";
import type { AccessTokenJson, SignOutJson } from "./access-json.ts";
import { entriesEverywhere } from "./all-journals.ts";

type Parts = Pick<ServerParts, "ask" | "signIns">;

/** The people whom a typed name may mean, by the journals and this server's sign-ins. */
export async function peopleNamed(
  typed: string,
  { ask, signIns }: Parts,
): Promise<{ readonly people: readonly Actor[]; readonly silent: readonly string[] }> {
  const wanted = personIdOf(typed) === null ? `sso:${labelOf(typed.replace(/^sso:/u, ""))}` : typed;
  const { entries, silent } = await entriesEverywhere(ask, { actor: wanted });
  const actors = [...entries.flatMap(({ actor }) => actor ?? []), ...(signIns?.actors() ?? [])];
  const meant = actors.filter(({ name }) => personIdOf(name) !== null && `${name}:`.startsWith(`${wanted}:`));
  return { people: [...new Map(meant.map((one) => [one.name, one])).values()], silent };
}

/** `info` has the person in the shape of a token. Rejects with `Refused` unless the name means exactly one person. */
export async function signOutEverywhere(
  { name: typed, dryRun }: { readonly name: string; readonly dryRun: boolean },
  parts: Parts,
  by: Actor,
): Promise<{ readonly info: AccessTokenJson; readonly signIns: SignOutJson }> {
  const { name, role } = await thePerson(typed, parts);
  if (!dryRun) parts.signIns?.endPerson(name);
  const order = { verb: "web-sessions-end", actor: by, input: [["person", name]] } as const;
  const answer = await parts.ask(by.name, { type: "end-sign-ins", person: name, dryRun }, dryRun ? undefined : order);
  if (answer.type === "refused") throw new Refused(answer.refusal);
  invariant(answer.type === "sign-ins-ended", "an order to end sign-ins got another answer");
  return {
    info: {
      name,
      id: personIdOf(name) ?? "",
      role,
      state: dryRun ? "active" : "revoked",
      createdMs: null,
      createdBy: null,
      expiresMs: null,
      graceUntilMs: null,
      lastUsedMs: null,
      lastUsedFrom: null,
    },
    signIns: { endedAt: answer.endedAt, missing: answer.missing },
  };
}

async function thePerson(value: string, parts: Parts): Promise<Actor> {
  const { people, silent } = await peopleNamed(value, parts);
  const [person, ...others] = people;
  if (person === undefined) {
    const unread = silent.length === 0 ? "" : `, but ${silent.join(", ")} did not answer`;
    const message = `This server has no such token, and no such person is known to have signed in${unread}.`;
    const next =
      "vigocli auth token list, with --server for another server; for people, vigocli audit log --verb sign-in";
    throw new Refused({ code: "AUTH_TOKEN_UNKNOWN", message, value, next });
  }
  if (others.length === 0) return person;
  const message = `Several people have this name: ${people.map(({ name }) => name).join(", ")}.`;
  const next = "give the whole name; vigocli audit log --verb sign-in --actor NAME shows who it is";
  throw new Refused({ code: "PERSON_AMBIGUOUS", message, value, next });
}

/** The names of the other members, which have sign-ins of their own. */
export async function otherBolts({ ask }: Parts): Promise<string[]> {
  const answer = await ask("journal", { type: "status" });
  if (answer.type !== "status") return [];
  return answer.status.bolts.flatMap(({ id, name }) => (id === answer.status.self ? [] : name));
}
