/** `web`: a link that signs a browser in at the pages of a server, and the browsers that are signed in there. */
import type { Command } from "commander";
import { ageText, countText } from "../../../adapters/wording/amount-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import type { WebSessionJson } from "../../admin-api/access/access-json.ts";
import { attach, attachList, attachMutation, showOutcome, withExample, type Mutation } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { badUsage, type Answer } from "../session.ts";

export interface Outputs {
  readonly "web link": Pick<Answer<"web-link">, "url" | "goodForS">;
  readonly "web sessions": Answer<"web-sessions">["sessions"];
  readonly "web end": Mutation<"web-sessions-end", "sessions" | "otherBolts">;
}

const columns: readonly Column<WebSessionJson>[] = [
  { name: "ID", of: ({ id }) => id },
  { name: "FROM", of: ({ source }) => source },
  { name: "AGE", of: ({ ageMs }) => ageText(ageMs), sortKey: ({ ageMs }) => ageMs },
  { name: "IDLE", of: ({ idleMs }) => ageText(idleMs), sortKey: ({ idleMs }) => idleMs },
  { name: "NAME", of: ({ name }) => name ?? "-" },
  { name: "ROLE", of: ({ role }) => role ?? "-" },
  { name: "BROWSER", wide: true, of: ({ browser }) => browser },
];

export function addWebCommands(root: Command, host: CliHost): void {
  const web = root.command("web").description("The pages of a server in a browser: sign in, see who is, sign out.");
  withExample(web, "vigocli web", "vigocli web sessions");
  const link = web
    .command("link", { isDefault: true })
    .description("Print a link that signs one browser in, with your role; what vigocli web does by itself.");
  withExample(link, "vigocli web link", "vigocli --server https://west-1.example.com:8443 web");
  attach(link, host, async (session) => {
    const { url, goodForS } = await session.ask("web-link", {});
    if (session.isTable) host.out(`${url}\n`);
    else session.showFacts([["url", url]], { url, goodForS }, url);
    session.note(
      `Open the link within ${goodForS} s. It works only once. ` +
        "The browser may warn about the certificate if it is self-issued.",
    );
  });
  const list = web
    .command("sessions")
    .description("Browsers that are signed in, and logins through an identity provider.");
  attachList(withExample(list, "vigocli web sessions -o wide"), host, async (session) => {
    const { sessions } = await session.ask("web-sessions", {});
    session.show({
      rows: sessions,
      columns,
      nameOf: ({ id }) => id,
      json: (rows) => rows,
      whenEmpty: "No browser is signed in.",
    });
  });
  addEnd(web, host);
}

function addEnd(web: Command, host: CliHost): void {
  const command = web
    .command("end")
    .description("Sign out a browser, or a login through an identity provider.")
    .argument("[id]", "the session, from vigocli web sessions")
    .option("--all", "all of them at this server; other bolts keep theirs", false);
  withExample(command, "vigocli web end 4f2a91c0de", "vigocli web end --all");
  attachMutation<{ readonly all: boolean }>(command, host, async (session, { dryRun, all }, [id]) => {
    if ((id === undefined) !== all)
      throw badUsage("Give the id of a session, or --all.", id ?? "", "vigocli web sessions");
    const { sessions, otherBolts } = await session.ask("web-sessions-end", { session: id ?? null, dryRun });
    const count = countText(sessions.length, "browser");
    showOutcome(session, {
      would: `sign ${count} out`,
      done: `${count} signed out.`,
      facts: [["browsers", String(sessions.length)]],
      json: { sessions, ...(otherBolts && { otherBolts }) },
      name: id ?? "",
    });
    if (otherBolts === undefined) return;
    session.note(
      `Sessions at the other bolts stay: ${otherBolts.join(", ")}. Repeat this command at each, ` +
        "or remove one person everywhere with vigocli auth token revoke NAME --cascade",
    );
  });
}
