/** What the verified claims of a person or a job mean here: a role by the rules of server.yaml, and a name. */
import {
  acceptedValues,
  jobKinds,
  type ClaimRule,
  type PeopleSettings,
  type SignInSettings,
} from "../../../adapters/config/sign-in.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { toMs } from "../../../core/kernel/time.ts";
import type { Role } from "../../../core/protocol/access.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";
import { hashOf } from "../access/caller.ts";

export type Claims = Readonly<Record<string, unknown>>;

/** Somebody for whom a provider has vouched. Only `issuer` and `subject` together say who it is. */
export interface Identity {
  readonly kind: "person" | "job";
  readonly issuer: string;
  readonly subject: string;
  /** The setting `client_id` or `audience` under which the token was accepted. */
  readonly audience: string | undefined;
  readonly claims: Claims;
}

interface Entitlement {
  readonly name: string;
  readonly role: Role;
  readonly lifetimeMs: number;
}

/** With its prefix and suffix, a person's name is no longer than a token's may be. */
const labelBytesMax = 48;

/** What the first matching rule gives; null if none matches (AC-21). */
export function entitlementOf(identity: Identity, { people, jobs }: SignInSettings): Entitlement | null {
  const { kind, issuer, audience, claims } = identity;
  if (kind === "person") {
    if (people?.issuer !== issuer || people.client_id !== audience) return null;
    const role = people.rules.find((rule) => matches(wantedOfPerson(rule), claims))?.role;
    if (role === undefined) return null;
    return { name: personName(identity, people.name_claim), role, lifetimeMs: toMs(people.lifetime) };
  }
  const job = jobs.find((one) => one.issuer === issuer && one.audience === audience);
  const rule = job?.rules.find((one) => matches({ ...jobKinds[job.kind].implied, ...one.claims }, claims));
  if (job === undefined || rule === undefined) return null;
  return { name: `job:${rule.name}`, role: rule.role, lifetimeMs: toMs(job.lifetime) };
}

/** People can enter any address at many providers, so only a verified one counts. */
function wantedOfPerson({ claims }: ClaimRule): ClaimRule["claims"] {
  return Object.hasOwn(claims, "email") ? { ...claims, email_verified: true } : claims;
}

/** Whether a person gets the same role, or none, whatever UserInfo may add to the claims of the ID token. */
export function decidesRole(signed: Claims, { rules }: PeopleSettings): boolean {
  const isKnown = (name: string): boolean => Object.hasOwn(signed, name) || textsOf(signed, name).length > 0;
  const mayMatch = (rule: ClaimRule): boolean =>
    matches(Object.fromEntries(Object.entries(wantedOfPerson(rule)).filter(([name]) => isKnown(name))), signed);
  const matching = rules.find((rule) => matches(wantedOfPerson(rule), signed));
  const earlier = matching === undefined ? rules : rules.slice(0, rules.indexOf(matching));
  return earlier.filter(mayMatch).every(({ role }) => role === matching?.role);
}

/** The claims of the ID token win. `email_verified` counts only for the address that it came with. */
export function withUserInfo(signed: Claims, more: Claims): Claims {
  const claims = { ...more, ...signed };
  const source = [signed, more].find((one) => one["email"] === claims["email"] && "email_verified" in one);
  return { ...claims, email_verified: source?.["email_verified"] };
}

function matches(wanted: ClaimRule["claims"], claims: Claims): boolean {
  return Object.keys(wanted).every((name) =>
    acceptedValues(wanted, name).some((value) =>
      textsOf(claims, name).some((text) =>
        value.endsWith("*") ? text.startsWith(value.slice(0, -1)) : text === value,
      ),
    ),
  );
}

/** The values of a claim as text. A name with dots also leads into objects, as `realm_access.roles` does. */
export function textsOf(claims: Claims, name: string): string[] {
  if (Object.hasOwn(claims, name))
    return [claims[name]]
      .flat()
      .filter((one) => ["string", "number", "boolean"].includes(typeof one))
      .map(String);
  return Object.entries(claims).flatMap(([key, inner]) =>
    name.startsWith(`${key}.`) && typeof inner === "object" && inner !== null
      ? textsOf(inner as Claims, name.slice(key.length + 1))
      : [],
  );
}

/** People can often choose their names, so the name ends in a hash of who they are. No token's name has a colon. */
function personName({ issuer, subject, claims }: Identity, nameClaim: string): string {
  const [given = subject] = [...textsOf(claims, nameClaim), ...textsOf(claims, "email")];
  return `sso:${labelOf(given)}:${hashOf(`${issuer} ${subject}`).slice(0, 8)}`;
}

/** A user name or mail address as it stands in a person's name. */
export function labelOf(given: string): string {
  const label = Array.from(given.slice(0, labelBytesMax).replace(/[^\p{L}\p{N}.@-]/gu, "_"));
  while (Buffer.byteLength(label.join("")) > labelBytesMax) label.pop();
  return label.join("");
}

/** For the logs: who it is, and the claims that rules look at. */
export function factsOf({ kind, issuer, subject, claims }: Identity, { people, jobs }: SignInSettings): OrderInput {
  const job = kind === "job" ? jobs.find((one) => one.issuer === issuer) : undefined;
  const { implied, noted } = jobKinds[job?.kind ?? "other"];
  const ruled = [implied, ...((job ?? people)?.rules ?? []).map((rule) => rule.claims)].flatMap(Object.keys);
  const named = kind === "person" && people !== undefined ? [people.name_claim] : [];
  const mail = kind === "person" && "email" in claims ? ["email", "email_verified"] : [];
  const shown = [...new Set([...named, ...ruled, ...noted, ...mail])].filter((name) => name !== "sub");
  return [["iss", issuer], ["sub", subject], ...shown.map((name) => [name, textsOf(claims, name).join(", ")] as const)];
}

export function noRole({ kind, subject: value, claims }: Identity): Refusal {
  // Microsoft Entra sends one of these in place of more than 200 groups.
  if (["_claim_names.groups", "hasgroups"].some((name) => textsOf(claims, name).length > 0)) {
    const message = "The provider left out your groups because they are too many, so no rule gives you a role.";
    const next = "have the provider send only the groups that are assigned to this application, or match its app roles";
    return { code: "NO_ROLE", message, value, next };
  }
  const message = `No rule of this server gives ${kind === "job" ? "this job" : "you"} a role.`;
  const next = "ask an owner to compare sign_in in server.yaml with the claims in the server's log";
  return { code: "NO_ROLE", message, value, next };
}
