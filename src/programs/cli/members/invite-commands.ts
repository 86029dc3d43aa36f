/** `spanner invite`: list, show and revoke. An invite is made by `spanner bolt invite`. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { InviteJson } from "../../admin-api/verbs/members.ts";
import { endColumn } from "../../../adapters/terminal/moments.ts";
import { attachList, attachMutation, attachShow, showOutcome, withExample, type Mutation } from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { Answer } from "../session.ts";

export interface Outputs {
  readonly "spanner invite list": Answer<"invite-list">["invites"];
  readonly "spanner invite show": Answer<"invite-show">["invites"][number];
  readonly "spanner invite revoke": Mutation<"invite-revoke", "invite">;
}

type Invite = InviteJson & { readonly createdBy?: string | null };

const columns: readonly Column<Invite>[] = [
  { name: "ID", of: ({ id }) => shortId(id) },
  { name: "STATE", of: ({ state }) => state, tone: ({ state }) => (state === "open" ? "good" : "quiet") },
  { name: "MODE", of: ({ mode }) => mode },
  { name: "MINTER", of: ({ minterName }) => minterName },
  { name: "FOR", of: ({ boundTo }) => boundTo?.name ?? "whoever carries it" },
  endColumn("EXPIRES", ({ expiresMs }) => expiresMs),
  { name: "MINTED", wide: true, of: ({ mintedMs }) => wallText(mintedMs), sortKey: ({ mintedMs }) => mintedMs },
  { name: "ADMITTED", wide: true, of: ({ admitted }) => shortId(admitted) },
  { name: "CREATED BY", of: ({ createdBy }) => createdBy ?? "?" },
];

export function addInviteCommands(spanner: Command, host: CliHost): void {
  const group = spanner.command("invite").description("Invites that were minted: look at them, withdraw them.");
  withExample(group, "vigocli spanner invite list --filter state=open", "vigocli spanner invite revoke 4f2a");
  const list = group.command("list").description("All invites known here.");
  withExample(list, "vigocli spanner invite list -o wide");
  attachList(list, host, async (session) => {
    const { invites } = await session.ask("invite-list", {});
    session.show({
      rows: invites,
      columns,
      nameOf: ({ id }) => id,
      json: (rows) => rows,
      whenEmpty: "No invites were found.",
    });
  });
  const show = group
    .command("show")
    .description("One invite, without its secret.")
    .argument("<invite>", "its id or the beginning of it");
  withExample(show, "vigocli spanner invite show 4f2a");
  attachShow(show, host, async (session, _options, [invite = ""]) => {
    const [found] = (await session.ask("invite-show", { invite })).invites;
    if (found === undefined)
      throw new Refused({ code: "INVITE_UNKNOWN", message: "There is no such invite.", value: invite });
    session.showFacts([...factsOf(found), ["created by", found.createdBy ?? "?"]], found, found.id);
  });
  addRevoke(group, host);
}

function addRevoke(group: Command, host: CliHost): void {
  const revoke = group
    .command("revoke")
    .description("Withdraw an invite: nobody can join with it any more.")
    .argument("<invite>", "its id or the beginning of it");
  withExample(revoke, "vigocli spanner invite revoke 4f2a --yes");
  attachMutation(revoke, host, async (session, { dryRun }, [invite = ""]) => {
    await session.confirm(`Withdraw the invite ${invite} for good?`, dryRun);
    const { invite: found } = await session.ask("invite-revoke", { invite, dryRun });
    if (found.admitted !== null) {
      const message = "A server had joined with this invite before the revocation reached the bolt that admitted it.";
      throw new Refused({ code: "TOKEN_SPENT", message, next: `vigocli spanner bolt remove ${found.admitted}` });
    }
    showOutcome(session, {
      would: `withdraw the invite ${shortId(found.id)} for good`,
      done: `Invite ${shortId(found.id)} is withdrawn.`,
      facts: factsOf(found),
      json: { invite: found },
      name: found.id,
    });
  });
}

function factsOf(invite: InviteJson): readonly HeadingLine[] {
  const { boundTo } = invite;
  return [
    ["id", invite.id],
    ["state", invite.state],
    ["mode", invite.mode],
    ["minter", `${invite.minterName} (${shortId(invite.minter)})`],
    ["minted", wallText(invite.mintedMs)],
    ["expires", wallText(invite.expiresMs)],
    ["for", boundTo === null ? "whoever carries it" : `${boundTo.name} (${boundTo.key})`],
    ["patterns", boundTo === null ? "-" : boundTo.patterns.join(", ")],
    ["admitted", invite.admitted ?? "-"],
  ];
}
