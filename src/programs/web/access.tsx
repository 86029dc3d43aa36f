/** The page `/access`: the access tokens of this server, and the browsers that are signed in. */
import type { JSX } from "preact";
import { admittedText, groupsHeading, groupText, madeText } from "../../adapters/wording/made-text.ts";
import { roles, type Role } from "../../core/protocol/access.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor, optionText } from "./command.ts";
import { live } from "./live.ts";
import { Action } from "./orders/action.tsx";
import { ShownOnce, ttlField } from "./orders/shown-once.tsx";
import type { Field, OrderDefinition, Values } from "./orders/use-order.ts";
import { Age, DetailList, Head, momentText, State } from "./parts.tsx";
import { session } from "./session.ts";
import { status } from "./shell.tsx";
import { Section, Table, type Column } from "./table.tsx";
import { When } from "./when.tsx";

type Token = VerbAnswer<"auth-token-list">["tokens"][number];
type Browser = VerbAnswer<"web-sessions">["sessions"][number];

const tokens = live(() => ask("auth-token-list", {}));
const browsers = live(() => ask("web-sessions", {}));

const rights: Readonly<Record<Role, string>> = {
  metrics: "Reads metrics, and nothing else.",
  viewer: "Sees bolts, envoys and the outcome of runs.",
  operator: "As viewer; reads runs in full, applies policy, reassigns, drains and rebalances.",
  enroller: "As viewer; creates and revokes enrollment tokens.",
  publisher: "As operator; publishes and rolls back policy, which is root on every machine.",
  owner: "Does everything, also adds and removes bolts and manages access.",
};

export function Access(): JSX.Element {
  const me = session.value.value;
  const server = status.value.value?.name ?? "this server";
  return (
    <>
      <Head
        title="Access"
        basis={me !== null && `You are ${me.name}, with the role ${me.role}. These tokens open ${server} alone.`}
        cli="vigocli auth token list"
        about={status}
        acts={<Action order={create} />}
      />
      <Section title="Access tokens" of={tokens}>
        {(all) => <Table rows={all.tokens} columns={tokenColumns} />}
      </Section>
      <Section title="Browsers that are signed in" of={browsers}>
        {({ sessions }) => <Table rows={sessions} columns={browserColumns} />}
      </Section>
      <h2>Roles</h2>
      <DetailList kind="stack" of={Object.entries(rights)} />
    </>
  );
}

const tokenColumns: readonly Column<Token>[] = [
  [
    "Name",
    ({ name, role }) => (
      <>
        {name} <span class="tag">{role}</span>
      </>
    ),
  ],
  ["State", ({ state }) => <State shape={state === "active" ? "good" : "none"}>{state}</State>, "word"],
  ["Expires", ({ expiresMs }) => <When ms={expiresMs} none="never" />, "mid"],
  ["Last used", ({ lastUsedMs }) => <When ms={lastUsedMs} />, "mid"],
  ["From", ({ lastUsedFrom }) => lastUsedFrom ?? "–", "mid"],
  ["Created by", ({ createdBy }) => createdBy ?? "–", "mid"],
  [
    "Actions",
    (token) => (
      <span class="acts">
        {token.state === "suspended" && <code>vigocli auth token confirm {token.name}</code>}
        {token.state !== "revoked" && <Action order={rotate(token)} />}
        <Action order={revoke(token)} />
      </span>
    ),
    "end",
  ],
];

const browserColumns: readonly Column<Browser>[] = [
  [
    "Name",
    ({ id, name }) => (
      <>
        {name} {session.value.value?.credential === `session:${id}` && <span class="tag">this one</span>}
      </>
    ),
  ],
  ["From", ({ source }) => source],
  ["Browser", ({ browser }) => browser, "mid muted"],
  ["Signed in for", ({ ageMs }) => <Age ageMs={ageMs} atMs={browsers.atMs.value} />, "num mid"],
  ["Actions", (browser) => <Action order={end(browser)} />, "end"],
];

function issued({ info, token }: VerbAnswer<"auth-token-create">): JSX.Element {
  return (
    <ShownOnce kind="text" text={token ?? ""}>
      The token of <b>{info.name}</b>:
    </ShownOnce>
  );
}

const create: OrderDefinition<"auth-token-create"> = {
  verb: "auth-token-create",
  label: "Create token",
  fields: [
    { name: "name", label: "Name", hint: "Who or what will use it." },
    { name: "role", label: "Role", initial: "viewer", choices: roles.map((role) => [role, role]) },
    ttlField("90d"),
  ],
  input: (value) => ({ name: value("name"), role: value("role") as Role, ttl: value("ttl") }),
  command: (value) =>
    commandFor(`vigocli auth token create --role ${value("role")}${optionText("ttl", value("ttl"))}`, value("name")),
  preview: ({ info: { name, role, expiresMs } }) =>
    `${name} will be ${role} until ${momentText(expiresMs ?? 0)} UTC. ${rights[role]}`,
  done: issued,
};

function rotate({ id, name }: Token): OrderDefinition<"auth-token-rotate"> {
  return {
    verb: "auth-token-rotate",
    label: "Rotate",
    subject: name,
    fields: [{ name: "grace", label: "Keep the old text for", initial: "0s", hint: "Such as 0s or 1h." }],
    // By its id, which is another once somebody else has rotated it.
    input: (value) => ({ name: id, grace: value("grace") }),
    command: (value) => commandFor(`vigocli auth token rotate${optionText("grace", value("grace"))}`, name),
    preview: () => `${name} will get a new text. When the old one ends, its browsers are signed out.`,
    done: issued,
  };
}

const cascadeField: Field = {
  name: "cascade",
  label: "Invites and tokens made with it",
  choices: [
    ["no", "Keep them"],
    ["yes", "Revoke them too"],
  ],
};

/** For a token that is already revoked, the order only revokes what it made. */
function revoke({ name, state, createdMs }: Token): OrderDefinition<"auth-token-revoke"> {
  const isRevoked = state === "revoked";
  const cascade = (value: Values): boolean => isRevoked || value("cascade") === "yes";
  return {
    verb: "auth-token-revoke",
    label: isRevoked ? "Clean up" : "Revoke",
    subject: name,
    off: createdMs === null ? "Rotate it" : null,
    fields: isRevoked ? [] : [cascadeField],
    input: (value) => ({ name, cascade: cascade(value) }),
    command: (value) => commandFor(`vigocli auth token revoke${cascade(value) ? " --cascade" : ""}`, name),
    preview: (answer) => (
      <>
        <p>
          {isRevoked
            ? `${name} is revoked already.`
            : `${name} will open nothing any more, and its browsers will be signed out.`}
        </p>
        <Made {...answer} />
      </>
    ),
    done: (answer) => (
      <>
        <p>{name} is revoked.</p>
        <Made {...answer} />
      </>
    ),
  };
}

function Made({
  made = [],
  admitted = [],
  gaps = [],
  groups = [],
  dryRun,
}: VerbAnswer<"auth-token-revoke">): JSX.Element {
  const textsOf = (wanted: string): string[] => made.filter(({ state }) => state === wanted).map(madeText);
  const lists = [
    [dryRun ? "These will be revoked too:" : "These are revoked too:", textsOf("revoked")],
    ["These stay valid:", textsOf("valid")],
    [groupsHeading, groups.map(groupText)],
    ["This may not be all that was made with it:", gaps],
  ] as const;
  return (
    <>
      {lists.map(
        ([heading, lines]) =>
          lines.length > 0 && (
            <div key={heading}>
              <b>{heading}</b>
              <ul>
                {lines.map((line) => (
                  <li key={line}>{line}</li>
                ))}
              </ul>
            </div>
          ),
      )}
      {admitted.length > 0 && <p>{admittedText(admitted)}</p>}
      {made.length + gaps.length === 0 && <p>No invite or token that was made with it is valid.</p>}
    </>
  );
}

function end({ id, name = "", source }: Browser): OrderDefinition<"web-sessions-end"> {
  return {
    verb: "web-sessions-end",
    label: "End session",
    subject: name,
    input: () => ({ session: id }),
    command: () => commandFor("vigocli web end", id),
    preview: () =>
      /^(?:sso|job):/u.test(name)
        ? `${name} at ${source} will be signed out, and can sign in again while a rule allows it.`
        : `The browser at ${source} will be signed out. Its token stays valid.`,
    done: () => "The session has ended.",
  };
}
