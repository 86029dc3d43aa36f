/** The section `sign_in` of server.yaml: whose identity tokens a server trusts, and which claims give which role. */
import { z } from "zod";
import { allows, roles } from "../../core/protocol/access.ts";
import { duration } from "../yaml/amounts.ts";
import type { Complaint, Path, Problem } from "../yaml/problem.ts";
import { filePath, textMatching } from "./value-types.ts";

const word = z.string().min(1).max(512);
const claimValue = z.union([word, z.int(), z.boolean()]);
const lifetime = duration({ min: "1s", max: "12h" });

const rule = {
  role: z.enum(roles),
  claims: z
    .record(word, z.union([claimValue, z.array(claimValue).min(1)]))
    .describe("Each of these claims must have the value, or one of a list of values."),
};

const issuer = {
  issuer: z
    .string()
    .refine((text) => /^https:\/\/[^\s?#@]+$/u.test(text) && URL.canParse(text) && !text.includes("/.well-known/"), {
      error: "An issuer is an https URL without a query, and without /.well-known/.",
      params: { allowed: "for example https://login.example.com/realms/staff" },
    })
    .describe("The provider's URL, exactly as in the claim iss of its tokens."),
  ca_file: filePath().optional().describe("The provider's CA, PEM; the machine's authorities unless given."),
};

const people = z.strictObject({
  ...issuer,
  client_id: word.describe("The client that is registered at the provider."),
  client_secret_file: filePath().optional().describe("The client's secret, mode 0600; a public client has none."),
  client_auth: z
    .enum(["basic", "post"])
    .optional()
    .describe("Whether the secret goes in a header or the body; both are tried unless given."),
  scopes: z.array(word).default(["profile", "email"]).describe("Asked for beside openid."),
  name_claim: word.default("preferred_username").describe("The name in the audit log; else email, else sub."),
  lifetime: lifetime.prefault("8h").describe("How long a sign-in lasts, up to `12h`."),
  rules: z.array(z.strictObject(rule)).describe("The first rule that matches gives the role; none means no access."),
});

const jobName = textMatching(/^[\w.-]{1,48}$/u, "The name of a rule has 1 to 48 letters, digits and . _ -.");
const jobs = z.strictObject({
  kind: z.enum(["github", "gitlab", "other"]).describe("Decides which claims a rule must name."),
  ...issuer,
  audience: word.optional().describe("Must differ between servers; https://HOST:PORT of this API unless given."),
  lifetime: lifetime.prefault("1h").describe("After this time a job needs a valid identity token again; up to `12h`."),
  rules: z
    .array(z.strictObject({ name: jobName.describe("The audit log shows job:NAME."), ...rule }))
    .describe("The first rule that matches gives the role; none means no access."),
});

export const signInSection = z.strictObject({
  people: people.optional(),
  jobs: z.array(jobs).max(16).default([]).describe("The issuers of the identity tokens of CI jobs."),
});

/** Paths are as written, so they may be relative to the data directory. */
export type SignInSettings = z.output<typeof signInSection>;
export type PeopleSettings = z.output<typeof people>;
export type JobSettings = z.output<typeof jobs>;
export type ClaimRule = PeopleSettings["rules"][number] & { readonly name?: string };

interface JobKind {
  /** The claims that every rule names. Repositories go by their ids, since a name can pass to somebody else. */
  readonly bound: readonly string[];
  /** These hold unless the rule names the claim. A pull request can start a job whose `ref` is the main branch. */
  readonly implied: ClaimRule["claims"];
  /** Further claims for the audit log. */
  readonly noted: readonly string[];
}

export const jobKinds: Readonly<Record<JobSettings["kind"], JobKind>> = {
  github: {
    bound: ["repository_id", "ref"],
    implied: { event_name: ["push", "workflow_dispatch", "schedule"] },
    noted: ["actor", "sha", "run_id"],
  },
  gitlab: {
    bound: ["project_id", "ref"],
    implied: { ref_type: "branch", pipeline_source: ["push", "web", "schedule"] },
    noted: ["user_login", "sha", "job_id"],
  },
  other: { bound: ["sub"], implied: {}, noted: [] },
};

const kindsOfHosts = new Map([
  ["token.actions.githubusercontent.com", "github"],
  ["gitlab.com", "gitlab"],
]);
/** Also after a provider's prefix, as in `cognito:username` or `https://example.com/email`. */
const changeableClaim =
  /^name$|(?:^|[:/.])(?:e?mails?|email_?address|upn|phone_number|(?:preferred_user|user|nick|unique|given|family|display)_?name)$/iu;
/** Git allows no colon in a ref, so the colon after it keeps `main` from matching `main-2` or `main/next`. */
const wholeRef = /:refs\/(?:heads|tags)\/[^:]*[^:/]:/u;
const everybodysClaims = ["iss", "aud", "azp", "email_verified", "acr", "amr"];

/** The values that a rule accepts for a claim, as text. */
export function acceptedValues(claims: ClaimRule["claims"], claim: string): string[] {
  return [claims[claim] ?? []].flat().map(String);
}

/** Finds the rules that would let in more callers than their writer can mean (AC-22). */
export function signInProblems(
  settings: SignInSettings,
  problemAt: (path: Path, complaint: Complaint) => Problem,
): Problem[] {
  const at = (path: Path, message: string | null): Problem[] =>
    message === null ? [] : [problemAt(["sign_in", ...path], { message })];
  return [
    ...(settings.people?.rules ?? []).flatMap((one, n) => at(["people", "rules", n, "claims"], personRuleFault(one))),
    ...settings.jobs.flatMap((job, index) => [
      ...at(["jobs", index, "issuer"], issuerFault(job, settings.jobs.slice(0, index))),
      ...at(["jobs", index, "audience"], audienceFault(job, settings)),
      ...job.rules.flatMap((one, n) => at(["jobs", index, "rules", n, "claims"], jobRuleFault(one, job))),
    ]),
  ];
}

/** A prefix of tags, such as `v*`, is meant to end inside their names. */
const ofTags = /:ref:refs\/tags\/|:ref_type:tag:ref:/u;

/** Finds the rules that are valid, but may let in the jobs of a neighbor whose name begins like the one meant. */
export function signInWarnings(
  { jobs }: SignInSettings,
  problemAt: (path: Path, complaint: Complaint) => Problem,
): Problem[] {
  return jobs.flatMap(({ rules }, index) =>
    rules.flatMap(({ claims }, n) => {
      const value = acceptedValues(claims, "sub").find(
        (subject) => /[^:/|]\*$/u.test(subject) && !ofTags.test(subject),
      );
      if (value === undefined) return [];
      const message = `This prefix ends inside a name, so it also matches ${value.slice(0, -1)}-other; end it at a separator such as a colon.`;
      return [problemAt(["sign_in", "jobs", index, "rules", n, "claims", "sub"], { message, value })];
    }),
  );
}

function issuerFault(job: JobSettings, earlier: readonly JobSettings[]): string | null {
  if (earlier.some((one) => one.issuer === job.issuer))
    return "This issuer is listed twice; join its rules in one list.";
  const kind = kindsOfHosts.get(new URL(job.issuer).hostname) ?? job.kind;
  return kind === job.kind ? null : `This issuer needs kind: ${kind}.`;
}

function audienceFault(job: JobSettings, settings: SignInSettings): string | null {
  if (job.issuer !== settings.people?.issuer || job.audience !== settings.people.client_id) return null;
  return "With client_id as the audience, a person's ID token would pass for a job's; use this server's address.";
}

function personRuleFault({ claims }: ClaimRule): string | null {
  const names = Object.keys(claims);
  const changeable = names.find((name) => name !== "email" && changeableClaim.test(name));
  if (changeable !== undefined)
    return `The claim ${changeable} can be changed or pass to somebody else; name a group, or the person's email or sub.`;
  if (names.includes("email") && acceptedValues(claims, "email_verified").some((value) => value !== "true"))
    return "A rule on email matches only verified addresses; leave email_verified out.";
  if (names.every((name) => everybodysClaims.includes(name)))
    return "This rule would match any account at the provider; name a group, or a person's sub.";
  return wildcardFault(claims, ["ref"]);
}

function jobRuleFault({ role, claims }: ClaimRule, { kind }: JobSettings): string | null {
  const missing = jobKinds[kind].bound.filter((name) => !Object.hasOwn(claims, name));
  if (missing.length > 0) return `This rule would match other people's jobs too; add ${missing.join(" and ")}.`;
  const refs = acceptedValues(claims, "ref");
  if (!allows("viewer", role) && refs.some((ref) => ref.endsWith("*") && "refs/heads/".startsWith(ref.slice(0, -1))))
    return `This rule would give the role ${role} to every branch; name one in ref.`;
  if (!allows("viewer", role) && refs.some((ref) => ref.endsWith("*") && "refs/pull/".startsWith(ref.slice(0, -1))))
    return `This rule would give the role ${role} to every pull request; give them viewer, or name a branch in ref.`;
  if (kind === "github" && refs.some((ref) => !/^(?:refs\/|\*$)/u.test(ref)))
    return "GitHub gives ref in full, so write it as in refs/heads/main.";
  if (kind === "gitlab" && refs.some((ref) => ref.startsWith("refs/heads/")))
    return "GitLab gives ref without refs/heads/, so write it as in main.";
  const prefixes = acceptedValues(claims, "sub").filter((subject) => subject.endsWith("*"));
  if (prefixes.includes("*"))
    return "This rule would match other people's jobs too; write the start of sub before the *.";
  if (!allows("viewer", role) && !prefixes.every((prefix) => prefix.endsWith(":*") && wholeRef.test(prefix)))
    return `For the role ${role}, a prefix of sub must contain a whole ref and end at a colon, as in ...:refs/heads/main:*.`;
  return wildcardFault(claims, ["ref", "sub"]);
}

function wildcardFault(claims: ClaimRule["claims"], prefixed: readonly string[]): string | null {
  const isMisplaced = (name: string): boolean =>
    acceptedValues(claims, name).some((value) => (prefixed.includes(name) ? value.slice(0, -1) : value).includes("*"));
  const name = Object.keys(claims).find(isMisplaced);
  return name === undefined
    ? null
    : `A * may stand only at the end of ref or of a job's sub; list the values of ${name} instead.`;
}
