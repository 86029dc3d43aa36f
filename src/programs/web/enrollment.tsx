/** The page `/enrollment?state=open`: invites, enrollment tokens, and machines that are refused or expected. */
import type { JSX } from "preact";
import { shortId } from "../../adapters/wording/amount-text.ts";
import { fateText } from "../../adapters/wording/unserved-text.ts";
import { tokenNotes } from "../../adapters/wording/journal-text.ts";
import { tokenState, unheardRevocationText, usedNotes, usesText } from "../../adapters/wording/token-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor } from "./command.ts";
import { live } from "./live.ts";
import { Action } from "./orders/action.tsx";
import { addBolt, addMachine } from "./orders/enrollment-orders.tsx";
import type { OrderDefinition } from "./orders/use-order.ts";
import { Head, Name, Part, State, countOf } from "./parts.tsx";
import { apart, elsewhere, status } from "./shell.tsx";
import { Section, Silent, Table, type Column } from "./table.tsx";
import { follow, view } from "./view.ts";
import { When } from "./when.tsx";
import { newcomerLimits } from "../../core/protocol/newcomers.ts";

type Invite = VerbAnswer<"invite-list">["invites"][number];
type Token = VerbAnswer<"token-list">["vouchers"][number];

const invites = live(() => ask("invite-list", {}));
const tokens = live(() => ask("token-list", {}));
const expected = live(() => ask("expected", {}));

export function Enrollment(): JSX.Element {
  const showsAll = view.value.get("state") !== "open";
  const other = (
    <a href={showsAll ? "?state=open" : "/enrollment"} onClick={follow}>
      {showsAll ? "Show open ones only" : "Show all"}
    </a>
  );
  return (
    <>
      <Head
        title="Enrollment"
        basis={<>Invites and tokens of all bolts. {other}</>}
        cli="vigocli envoys token list"
        about={status}
        acts={
          <>
            <Action order={addMachine} />
            <Action order={addBolt} />
          </>
        }
      />
      <RefusedMachines />
      <Section title="Invites for bolts" of={invites}>
        {(all) => (
          <Table
            rows={all.invites.filter(({ state }) => showsAll || state === "open")}
            columns={inviteColumns}
            empty="No invites."
          />
        )}
      </Section>
      <Section title="Enrollment tokens" of={tokens}>
        {({ vouchers, missing, more, copies, install }) => (
          <>
            <Silent names={missing} />
            <Table
              rows={vouchers.filter((token) => showsAll || tokenState(token) === "open")}
              columns={tokenColumns(missing)}
              empty="No tokens."
            />
            {[...tokenNotes({ vouchers, copies, install }), ...usedNotes(vouchers)].map((note) => (
              <p key={note} class="muted">
                {note}
              </p>
            ))}
            {more && <p class="muted">Only the newest are listed.</p>}
          </>
        )}
      </Section>
      <Section title="Machines that have not checked in" of={expected}>
        {({ envoys, missing, more }) => (
          <>
            <Silent names={missing} />
            <Table
              rows={envoys}
              columns={[
                ["Hostname", (one) => <Name>{one.hostname}</Name>],
                [
                  "Expected at",
                  ({ boltName, unserved }) => (unserved === undefined ? boltName : fateText(boltName, unserved)),
                ],
                ["Why", ({ why }) => (why === "unconfirmed" ? "waits for vigocli envoys admit" : why)],
              ]}
              empty="None."
            />
            {more && <p class="muted">There are more.</p>}
          </>
        )}
      </Section>
    </>
  );
}

function RefusedMachines(): JSX.Element | null {
  const refused = status.value.value?.refusedEnrollments;
  if (refused === undefined) return null;
  return (
    <Part title="Refused enrollments" note="until the machine gets in, or has not asked for 15 minutes">
      <Table
        rows={refused}
        columns={[
          ["Hostname", ({ hostname }) => <Name>{hostname}</Name>],
          [
            "Cause",
            ({ code, message, next }) => (
              <div class="cause">
                <code>{code}</code> {message} {next !== null && <div class="muted">Next: {next}</div>}
              </div>
            ),
            "text",
          ],
          ["From", ({ address }) => address ?? "unknown", "mid word"],
          ["Attempts", ({ attempts }) => countOf(attempts), "num mid"],
          ["Last attempt", ({ lastMs }) => <When ms={lastMs} />, "mid word"],
        ]}
      />
      {refused.length >= newcomerLimits.refused && <p class="muted">There may be more.</p>}
    </Part>
  );
}

const stateOf = (word: string): JSX.Element => <State shape={word === "open" ? "good" : "none"}>{word}</State>;
const expires: Column<Invite | Token> = ["Expires", ({ expiresMs }) => <When ms={expiresMs} />, "mid"];
const createdBy: Column<Invite | Token> = ["Created by", (one) => one.createdBy ?? "unknown", "mid"];
const id: Column<Invite | Token> = ["ID", (one) => <code>{shortId(one.id)}</code>, "mid"];

const inviteColumns: readonly Column<Invite>[] = [
  ["For", ({ boundTo }) => boundTo?.name ?? "whoever has it"],
  id,
  ["State", ({ state }) => stateOf(state), "word"],
  expires,
  createdBy,
  ["Created on", ({ minterName }) => minterName, "mid"],
  ["Actions", (invite) => invite.state === "open" && <RevokeInvite of={invite} />, "end"],
];

const tokenColumns = (missing: readonly string[]): readonly Column<Token>[] => [
  ["Hostnames", ({ pattern }) => <Name>{pattern}</Name>],
  id,
  ["State", (token) => stateOf(tokenState(token)), "word"],
  ["Used", (token) => `${usesText(token, missing)} of ${token.count}`, "mid"],
  expires,
  createdBy,
  ["Created on", ({ issuerName }) => issuerName, "mid"],
  ["Actions", (token) => !token.isRevoked && <Action order={revokeToken(token)} />, "end"],
];

/** Only the bolt that created an invite revokes it. */
function RevokeInvite({ of }: { of: Invite }): JSX.Element {
  const current = status.value.value;
  const minter = current === null ? undefined : elsewhere(current).find((bolt) => bolt.id === of.minter);
  if (minter !== undefined)
    return (
      <a href={minter.url.href} {...apart}>
        Revoke on {minter.name}
      </a>
    );
  const order: OrderDefinition<"invite-revoke"> = {
    verb: "invite-revoke",
    label: "Revoke",
    subject: shortId(of.id),
    input: () => ({ invite: of.id }),
    command: () => commandFor("vigocli spanner invite revoke", shortId(of.id)),
    preview: () => "No server will be able to join with this invite.",
    done: ({ invite }) =>
      invite.admitted === null ? "The invite is revoked." : "Too late: a server has joined with it.",
  };
  return <Action order={order} />;
}

function revokeToken({ id: token, pattern }: Token): OrderDefinition<"token-revoke"> {
  return {
    verb: "token-revoke",
    label: "Revoke",
    subject: pattern,
    input: () => ({ token }),
    command: () => commandFor("vigocli envoys token revoke", shortId(token)),
    preview: () => "No machine will be able to enroll with this token. Those that have enrolled stay.",
    done: ({ unheard, unconfirmed }) =>
      `The token is revoked, at each bolt as soon as it hears of it.${unheard === undefined || unconfirmed !== undefined ? "" : ` ${unheardRevocationText(unheard)}`}`,
  };
}
