/** The rules from claims to roles: which are refused, whom they match, and what a change of them ends. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { readServerConfig } from "../../../../../src/adapters/config/server-config.ts";
import { signInSection } from "../../../../../src/adapters/config/sign-in.ts";
import {
  decidesRole,
  entitlementOf,
  noRole,
  withUserInfo,
  type Claims,
  type Identity,
} from "../../../../../src/programs/admin-api/sign-in/claims.ts";
import { SignIns } from "../../../../../src/programs/admin-api/sign-in/sign-ins.ts";

const issuer = "https://id.example.com";
const people = (claims: object, role = "operator", more = {}) => ({
  people: { issuer, client_id: "vigo", rules: [{ role, claims }], ...more },
});
const jobs = (kind: string, claims: object, more = {}) => ({
  jobs: [{ kind, issuer, rules: [{ name: "ci", role: "publisher", claims }], ...more }],
});
const person = (claims: Claims, subject = "1"): Identity => ({
  kind: "person",
  issuer,
  subject,
  audience: "vigo",
  claims,
});
const job = (claims: Claims): Identity => ({ kind: "job", issuer, subject: "1", audience: undefined, claims });
const hub = { repository_id: "42", ref: "refs/heads/main" };
const lab = { project_id: "42", ref: "main" };
const ann = { email: "ann@example.com" };
const main = "organization:acme:pipeline:policy:ref:refs/heads/main";
const ofMain = jobs("other", { sub: `${main}:*` });
const ops = { groups: "ops" };

test.each([
  ["any account", people({})],
  ["any account", people({ email_verified: true })],
  ["only verified", people({ ...ann, email_verified: false })],
  ["only at the end", people({ email: "*@example.com" })],
  ["only at the end", people({ sub: "1*" })],
  ["only at the end", jobs("other", { sub: "organization:*:ref:refs/heads/main:*" })],
  ["start of sub", jobs("other", { sub: "*" })],
  ["whole ref", jobs("other", { sub: `${main}*` })],
  ["whole ref", jobs("other", { sub: `${main}:commit*` })],
  ["whole ref", jobs("other", { sub: [`${main}:*`, "organization:acme:pipeline:policy:*"] })],
  ["whole ref", jobs("other", { sub: "pipeline:policy:ref:refs/heads/:*" })],
  ["claim mail can be changed", people({ mail: "ann@example.com" })],
  ["username can be changed", people({ "cognito:username": "ann" })],
  ["/email can be changed", people({ "https://example.com/email": "ann@example.com" })],
  ["every pull request", jobs("github", { ...hub, ref: "refs/pull/*", event_name: "pull_request" })],
  ["would pass for a job's", { ...people(ops), ...jobs("other", { sub: "1" }, { audience: "vigo" }) }],
  ["only at the end of ref", people({ groups: "*" })],
  ["too large", people({ sub: 1e20 })],
  ["https URL", people(ops, "viewer", { issuer: "http://id.example.com" })],
  ["12h", people(ops, "viewer", { lifetime: "13h" })],
  ["add repository_id and ref", jobs("github", { sub: "repo:acme/policy:ref:refs/heads/main" })],
  ["add ref", jobs("gitlab", { project_id: 42 })],
  ["add sub", jobs("other", {})],
  ["every branch", jobs("github", { ...hub, ref: "refs/heads/*" })],
  ["every branch", jobs("gitlab", { ...lab, ref: ["main", "*"] })],
  ["ref in full", jobs("github", { ...hub, ref: "main" })],
  ["without refs/heads/", jobs("gitlab", { ...lab, ref: hub.ref })],
  ["needs kind: gitlab", jobs("other", { sub: "x" }, { issuer: "https://gitlab.com" })],
  ["listed twice", { jobs: [...jobs("github", hub).jobs, ...jobs("github", hub).jobs] }],
])("AC-22 server.yaml is refused: %s", (said, section) => {
  const read = readServerConfig(`sign_in: ${JSON.stringify(section)}`, null, { hostname: "east", folder: "/" });
  expect(JSON.stringify(read.ok ? [] : read.problems)).toContain(said);
});

test.each([
  ["organization:acme*", ["This prefix ends inside a name, so it also matches organization:acme-other"]],
  ["organization:acme-*", ["This prefix ends inside a name"]],
  ["organization:acme:*", []],
  ["repo:acme/*", []],
  ["repo:acme/site:ref:refs/tags/v*", []],
])("a viewer's rule on %s is valid, with the warnings %j", (sub, said) => {
  const section = jobs("other", {}, { rules: [{ name: "ci", role: "viewer", claims: { sub } }] });
  expect(
    readServerConfig(`sign_in: ${JSON.stringify(section)}`, null, { hostname: "east", folder: "/" }),
  ).toMatchObject({
    lintWarnings: [],
    warnings: said.map((text) => ({ message: expect.stringContaining(text) as string })),
  });
});

test.each([
  [true, people(ops), person({ groups: ["dev", "ops"] })],
  [true, people({ "realm.roles": ["a", "b"] }), person({ realm: { roles: ["b"] } })],
  [true, people({ "https://example.com/team": 7 }), person({ "https://example.com/team": "7" })],
  [false, people(ops), person({ groups: ["devops", "Ops", "*", ["ops"], { ops: 1 }, null] })],
  [false, people({ ...ops, hd: "example.com" }), person(ops)],
  [false, people(ops), job(ops)],
  [true, people(ann), person({ ...ann, email_verified: true })],
  [true, people(ann), person({ ...ann, email_verified: "true" })],
  [false, people(ann), person(ann)],
  [false, people(ann), person({ ...ann, email_verified: "false" })],
  [true, people(ann), person(withUserInfo(ann, { ...ann, email_verified: true }))],
  [false, people(ann), person(withUserInfo(ann, { email: "bob@example.com", email_verified: true }))],
  [false, people(ann), person(withUserInfo({ email_verified: true }, ann))],
  [false, people(ann), person(withUserInfo({ ...ann, email_verified: false }, { ...ann, email_verified: true }))],
  [true, ofMain, job({ sub: `${main}:commit:9f` })],
  [false, ofMain, job({ sub: `${main}-2:commit:9f` })],
  [false, ofMain, job({ sub: `${main}/next:commit:9f` })],
  [false, ofMain, job({ sub: `${main.replace("policy", "policy-2")}:commit:9f` })],
  [true, jobs("github", hub), job({ ...hub, event_name: "push" })],
  [false, jobs("github", hub), job({ ...hub, event_name: "push", repository_id: "43" })],
  [false, jobs("github", hub), job({ ...hub, event_name: "push", ref: "refs/heads/main2" })],
  [false, jobs("github", hub), job({ ...hub, event_name: "pull_request_target" })],
  [false, jobs("github", hub), job({ ...hub, event_name: "workflow_run" })],
  [
    true,
    jobs("github", { ...hub, ref: "refs/pull/*", event_name: "pull_request" }),
    job({ ...hub, ref: "refs/pull/7/merge", event_name: "pull_request" }),
  ],
  [true, jobs("gitlab", lab), job({ ...lab, ref_type: "branch", pipeline_source: "push" })],
  [false, jobs("gitlab", lab), job({ ...lab, ref_type: "tag", pipeline_source: "push" })],
  [false, jobs("gitlab", lab), job({ ...lab, ref_type: "branch", pipeline_source: "merge_request_event" })],
])("AC-21 case %#: that a rule gives a role is %s", (isGiven, section, identity) => {
  expect(entitlementOf(identity, signInSection.parse(section)) !== null).toBe(isGiven);
});

test.each(["operating/access", "policy/publishing"])("the settings in the guide %s are valid", (page) => {
  const [, text = ""] = /```yaml\n([^`]*sign_in:.*?)```/su.exec(readFileSync(`docs/${page}.md`, "utf8")) ?? [];
  expect(text).toContain("sign_in:");
  expect(readServerConfig(text, null, { hostname: "east", folder: "/" })).toMatchObject({ ok: true });
});

test("two people of one name differ, and no name is long or has markup", () => {
  const claims = { ...ops, preferred_username: `<b>\u001b\n${"ü".repeat(99)}` };
  const names = ["1", "2"].map((sub) => entitlementOf(person(claims, sub), signInSection.parse(people(ops)))?.name);
  expect(names[0]).toMatch(/^sso:_b___ü{21}:[\da-f]{8}$/u);
  expect(names[0]).not.toBe(names[1]);
});

test("a person whose groups the provider left out is told so", () => {
  expect(noRole(person({ _claim_names: { groups: "src1" } })).message).toContain("too many");
});

test.each([
  [true, 7, people(ops)],
  [true, 7, people(ops, "owner")],
  [false, 8, people(ops, "operator", { lifetime: "12h" })],
  [false, 1, people(ops, "operator", { lifetime: "1h" })],
  [false, 0, people(ops, "viewer")],
  [false, 0, people({ groups: "dev" })],
  [false, 0, people(ops, "operator", { client_id: "other" })],
  [false, 0, people(ops, "operator", { issuer: "https://other.example.com" })],
  [false, 0, {}],
])("AC-23 case %#: that a sign-in outlasts a reload and its undoing is %s", (isKept, hours, section) => {
  let nowMs = 0;
  const first = signInSection.parse(people(ops));
  const unused = (): never => expect.fail("no provider is asked");
  const signIns = new SignIns(first, {
    dataDir: "/",
    apiUrl: unused,
    proxies: unused,
    onRefused: unused,
    nowMs: () => nowMs,
  });
  const token = signIns.admit(person(ops), "::1")?.handOutToken() ?? "";
  signIns.follow(signInSection.parse(section));
  signIns.follow(first);
  nowMs = hours * 3_600_000;
  expect(signIns.use(token, "::1")?.actor.role).toBe(isKept ? "operator" : undefined);
});

test("a rule may name an address, a branch by a prefix, and for viewers any prefix", () => {
  const viewers = jobs("other", {}, { rules: [{ name: "ci", role: "viewer", claims: { sub: "organization:acme*" } }] });
  for (const section of [people(ann), ofMain, viewers])
    expect(readServerConfig(`sign_in: ${JSON.stringify(section)}`, null, { hostname: "east", folder: "/" }).ok).toBe(
      true,
    );
});

test.each([
  [true, ops],
  [true, { groups: [], team: "web" }],
  [true, { groups: [], email: "bob@example.com", team: "db" }],
  [false, { team: "web" }],
  [false, { groups: [], ...ann, team: "db" }],
])("case %#: that the ID token alone decides the role is %s", (isDecided, claims) => {
  const rules = [
    { role: "owner", claims: ops },
    { role: "viewer", claims: ann },
    { role: "viewer", claims: { team: "web" } },
  ];
  const settings = signInSection.parse(people({}, "owner", { rules })).people ?? expect.fail("there are no people");
  expect(decidesRole(claims, settings)).toBe(isDecided);
});
