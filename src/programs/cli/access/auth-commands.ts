/** `auth`: who the caller is to a server, and the tokens that people and programs use at it (AC-3 to AC-6). */
import { Option, type Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { admittedText, groupsHeading, groupText, madeText } from "../../../adapters/wording/made-text.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { roles, type Role } from "../../../core/protocol/access.ts";
import type { AccessTokenJson, MadeJson } from "../../admin-api/access/access-json.ts";
import { revokedName, tokenLifetime, tokenName } from "../../admin-api/words.ts";
import { ageColumn, endColumn } from "../../../adapters/terminal/moments.ts";
import {
  attachList,
  attachMutation,
  attachShow,
  dryRunFields,
  showOutcome,
  withExample,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { loginFor, loginPath, storeLogin } from "./logins.ts";
import type { Answer, Session } from "../session.ts";
import { askForSecret } from "./secret-output.ts";

export interface Outputs {
  readonly "auth whoami": Omit<Answer<"whoami">, "signInAgeMs">;
  readonly "auth token create": Mutation<"auth-token-create", "info" | "token">;
  readonly "auth token list": Answer<"auth-token-list">["tokens"];
  readonly "auth token revoke": Mutation<
    "auth-token-revoke",
    "info" | "created" | "made" | "admitted" | "gaps" | "groups" | "signIns" | "namesakes"
  >;
  readonly "auth token confirm": Mutation<"auth-token-confirm", "info">;
  readonly "auth token rotate": Mutation<"auth-token-create", "info" | "token">;
}

interface IssueOptions extends MutationOptions {
  readonly ttl?: string;
  readonly out?: string;
}

const ttlRange = `up to ${tokenLifetime.max}, or never`;
const outOption = ["--out <file>", "write it to a new file (0600) instead of stdout"] as const;
const nameArgument = ["<name>", "its name or its id"] as const;
const rolesHelp = `
Roles:
  metrics    reads /metrics and nothing else
  viewer     reads status and lists, without details of runs or contents of the policy
  operator   a viewer who reads runs, applies policy, moves envoys and drains
  enroller   a viewer who makes and revokes enrollment tokens
  publisher  an operator who reads and publishes the policy
  owner      everything: also bolts, invites, removals and these tokens`;

export function addAuthCommands(root: Command, host: CliHost): void {
  const auth = root.command("auth").description("Who may use this server: tokens with roles.");
  withExample(auth, "vigocli auth whoami", "vigocli auth token create alice --role operator --out alice.token");
  const whoami = auth.command("whoami").description("Your name and role at the server.");
  attachShow(withExample(whoami, "vigocli auth whoami"), host, async (session) => {
    const { name, role, address, credential, expiresMs } = await session.ask("whoami", {});
    const facts = { name, role, address, credential };
    session.showFacts(Object.entries({ ...facts, expires: endText(expiresMs) }), { ...facts, expiresMs }, name);
  });
  const group = auth.command("token").description("Tokens for people and programs; each opens this server alone.");
  withExample(group, "vigocli auth token list");
  addCreate(group, host);
  const list = group.command("list").description("The tokens of this server, without their text.");
  attachList(withExample(list, "vigocli auth token list --filter state=active"), host, async (session) => {
    const { tokens } = await session.ask("auth-token-list", {});
    session.show({
      rows: tokens,
      columns,
      nameOf: ({ name }) => name,
      json: (rows) => rows,
      whenEmpty: "No access tokens were found.",
    });
  });
  addRevoke(group, host);
  addRotate(group, host);
  addConfirm(group, host);
}

const columns: readonly Column<AccessTokenJson>[] = [
  { name: "NAME", of: ({ name }) => name },
  { name: "ROLE", of: ({ role }) => role },
  { name: "STATE", of: ({ state }) => state, tone: ({ state }) => (state === "active" ? "good" : "quiet") },
  endColumn("EXPIRES", ({ expiresMs }) => expiresMs),
  ageColumn("LAST USED", ({ lastUsedMs }) => lastUsedMs),
  { name: "FROM", of: ({ lastUsedFrom }) => lastUsedFrom ?? "-" },
  { name: "CREATED BY", of: ({ createdBy }) => createdBy ?? "-" },
  { ...ageColumn<AccessTokenJson>("CREATED", ({ createdMs }) => createdMs), wide: true },
  { name: "ID", wide: true, of: ({ id }) => id },
];

function addCreate(group: Command, host: CliHost): void {
  const create = group
    .command("create")
    .description("Make a token. Only its text goes to stdout, and it is shown this once.")
    .argument("<name>", "who or what will use it")
    .addOption(new Option("--role <role>", "what it allows, see below").choices(roles).makeOptionMandatory())
    .option("--ttl <duration>", `how long it may be used, ${ttlRange}`, tokenLifetime.usual)
    .option(...outOption)
    .addHelpText("after", rolesHelp);
  withExample(
    create,
    "vigocli auth token create alice --role operator --out alice.token",
    "vigocli auth token create prometheus --role metrics --ttl never",
  );
  attachMutation<IssueOptions & { readonly role: Role }>(create, host, async (session, options, args) => {
    const input = { name: nameIn(args), role: options.role, ...ttlOf(options), dryRun: options.dryRun };
    await issue(session, options, `make the token ${input.name}`, () => session.ask("auth-token-create", input));
  });
}

function addRevoke(group: Command, host: CliHost): void {
  const revoke = group
    .command("revoke")
    .description("End a token and its browsers, or a person's sign-ins at all bolts, and name what they made.")
    .argument("<name>", "a token's name or id, or else a person: alice, sso:alice or sso:alice:1f3a9c0e")
    .option("--cascade", "revoke those too, also after the token itself; exit 3 when something may be left", false);
  withExample(revoke, "vigocli auth token revoke alice", "vigocli auth token revoke alice --cascade --dry-run");
  attachMutation<{ readonly cascade: boolean }>(revoke, host, async (session, { cascade, dryRun }, args) => {
    const name = nameIn(args, revokedName);
    const also = cascade ? " and what was made with it" : "";
    await session.confirm(`Revoke the access of ${name}${also}?`, dryRun);
    const revoked = await session.ask("auth-token-revoke", { name, cascade, dryRun });
    const { info, created, made, admitted, gaps, groups, signIns, namesakes } = revoked;
    showOutcome(session, {
      ...revokedWords(revoked, cascade),
      json: {
        info,
        created,
        made,
        admitted,
        gaps,
        ...(groups && { groups }),
        ...(signIns && { signIns }),
        ...(namesakes && { namesakes }),
      },
      name: info.name,
    });
    for (const line of [...madeLines(revoked), ...signInLines(revoked)]) session.note(line);
    if ((signIns?.missing ?? []).length > 0 && !dryRun)
      throw new Refused(incomplete(info.name, "The person may still be signed in at some bolts."));
    const isLeft = made.some(({ state, why }) => state === "valid" || why !== null) || gaps.length > 0;
    const left = `${signIns ? "The person is signed out, but something that they made" : "The token is revoked, but something that was made with it"} may still be valid.`;
    if (cascade && isLeft && !dryRun) throw new Refused(incomplete(info.name, left));
    const elsewhere = made.filter(({ kind, name: own }) => kind === "access-token" && own === info.name);
    const servers = elsewhere.map(({ boltName }) => boltName).join(", ");
    const kept = `The token is revoked here, but ${info.name} still has a token at ${servers}.`;
    if (elsewhere.length > 0 && !dryRun)
      throw new Refused({ ...incomplete(info.name, kept), next: `repeat this command at ${servers}` });
  });
}

function revokedWords(
  { info, signIns }: Answer<"auth-token-revoke">,
  cascade: boolean,
): { readonly would: string; readonly done: string; readonly facts: readonly HeadingLine[] } {
  const { name, role } = info;
  if (signIns === undefined) {
    return {
      would: `revoke the token ${name}${cascade ? " and what was made with it" : ""}`,
      done: `The token ${name} is revoked. Tokens with the same name on other servers are not affected.`,
      facts: factsOf(info),
    };
  }
  const where = signIns.endedAt.length === 0 ? "here" : `here and at ${signIns.endedAt.join(", ")}`;
  return {
    would: `sign ${name} out ${where}${cascade ? ", and revoke what they made" : ""}`,
    done: `${name} is signed out ${where}. They can sign in again until you disable their account at the provider.`,
    facts: Object.entries({ name, role }),
  };
}

/** The notes on sign-ins that stay. */
function signInLines({ signIns, namesakes = [] }: Answer<"auth-token-revoke">): string[] {
  return [
    ...(signIns?.missing ?? []).map(
      ({ name }) =>
        `${name} did not answer, so sign-ins there may stay. Next: if ${name} is running, repeat this command there`,
    ),
    ...namesakes.map(
      (name) => `The person ${name} is not affected. To remove them too: vigocli auth token revoke ${name} --cascade`,
    ),
  ];
}

/** The notes after a token was revoked: which invites and tokens were made with it, and which of those are still valid. */
function madeLines(revoked: Answer<"auth-token-revoke">): string[] {
  const { info, made, admitted, gaps, groups = [], signIns, dryRun } = revoked;
  const under = (heading: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`)];
  const valid = made.filter(({ state }) => state === "valid");
  const ended = made.filter(({ state }) => state === "revoked");
  const validText = (one: MadeJson): string =>
    one.why === null ? madeText(one) : `${madeText(one)} Next: ${one.next ?? ""}`;
  return [
    ...under(
      `These were made ${signIns ? "by them" : "with it"} and ${dryRun ? "would be" : "are"} revoked too:`,
      ended.map(madeText),
    ),
    ...under("These stay valid:", valid.map(validText)),
    ...(valid.some(({ why }) => why === null)
      ? [`To revoke them: vigocli auth token revoke ${info.name} --cascade`]
      : []),
    ...(admitted.length === 0 ? [] : [admittedText(admitted)]),
    ...under(groupsHeading, groups.map(groupText)),
    ...under(`More may have been created ${signIns ? "by them" : "with this token"}:`, gaps),
  ];
}

function incomplete(value: string, message: string): Refusal {
  return {
    code: "REVOKE_INCOMPLETE",
    message,
    value,
    next: "resolve the problems listed above, then repeat this command",
  };
}

function addRotate(group: Command, host: CliHost): void {
  const rotate = group
    .command("rotate")
    .description("Give a token a new text and end the old one; the name admin means secrets/admin.token.")
    .argument(...nameArgument)
    .option("--ttl <duration>", `how long from now on, ${ttlRange}; as long as the last time unless given`)
    .option("--grace <duration>", "how long the old text still counts, up to 7d", "0s")
    .option(...outOption);
  withExample(rotate, "vigocli auth token rotate prometheus --grace 1h", "vigocli auth token rotate admin");
  attachMutation<IssueOptions & { readonly grace: string }>(rotate, host, async (session, options, args) => {
    const input = { name: nameIn(args), ...ttlOf(options), grace: options.grace, dryRun: options.dryRun };
    await session.confirm(`Replace the text of the token ${input.name}?`, input.dryRun);
    const { server } = session.options;
    // If users rotate the token that they are logged in with, their saved login has to get the new text. The server is
    // asked for the name of that token first, while its old text still works.
    const login = server === undefined ? undefined : loginFor(host, server);
    const own = login === undefined ? null : (await session.ask("whoami", {})).name;
    const would = `give the token ${input.name} a new text`;
    const { info, token } = await issue(session, options, would, () => session.ask("auth-token-rotate", input));
    if (token === null) return;
    const { graceUntilMs } = info;
    session.note(
      `The old token ${graceUntilMs === null ? "is no longer valid" : `stays valid until ${wallText(graceUntilMs)}`}.`,
    );
    if (login === undefined || own !== info.name) return;
    storeLogin(loginPath(host, login.server), { ...login, token });
    session.note(`Your login for ${login.server} now uses the new token.`);
  });
}

function addConfirm(group: Command, host: CliHost): void {
  const confirm = group
    .command("confirm")
    .description("Make a token valid again that a restore has suspended; only on the server's host.")
    .argument(...nameArgument);
  attachMutation(
    withExample(confirm, "vigocli auth token confirm prometheus"),
    host,
    async (session, { dryRun }, args) => {
      const { info } = await session.ask("auth-token-confirm", { name: nameIn(args), dryRun });
      const { name, state } = info;
      const words = { would: `confirm the token ${name}`, done: `The token ${name} is ${state}.` };
      showOutcome(session, { ...words, facts: factsOf(info), json: { info }, name });
    },
  );
}

/** Requests the secret text of a token, and writes it to the file of --out or to stdout. */
async function issue(
  session: Session,
  options: IssueOptions,
  would: string,
  ask: () => Promise<Answer<"auth-token-create">>,
): Promise<Answer<"auth-token-create">> {
  const { answer: issued, shown, keptIn } = await askForSecret(session, options, ask, ({ token }) => token);
  const { info, token } = issued;
  // Only the answer to a dry run has no token.
  if (token === null) {
    showOutcome(session, { isDryRun: true, would, done: "", facts: factsOf(info), json: { info, token }, name: "" });
    return issued;
  }
  if (!session.isTable)
    session.showFacts([], { info, token: shown, ...dryRunFields(false, would) }, shown ?? info.name);
  session.note(`Token ${info.name}: role ${info.role}, valid on this server only, expires ${endText(info.expiresMs)}.`);
  session.note(
    keptIn === null ? "Keep the token secret, like a password; it is not shown again." : `The token is in ${keptIn}.`,
  );
  return issued;
}

/**
 * The name in the arguments. An invalid one is neither sent nor printed, because it may be the secret text of a token.
 */
function nameIn(
  [name = ""]: readonly string[],
  { form, rule }: typeof tokenName | typeof revokedName = tokenName,
): string {
  if (form.test(name)) return name;
  throw new Refused({ code: "BAD_USAGE", message: rule, next: "vigocli auth token list" });
}

function ttlOf({ ttl }: IssueOptions): { readonly ttl?: string | null } {
  return ttl === undefined ? {} : { ttl: ttl === "never" ? null : ttl };
}

function factsOf({ name, role, expiresMs }: AccessTokenJson): readonly HeadingLine[] {
  return Object.entries({ name, role, expires: endText(expiresMs) });
}

function endText(expiresMs: number | null): string {
  return expiresMs === null ? "never" : wallText(expiresMs);
}
