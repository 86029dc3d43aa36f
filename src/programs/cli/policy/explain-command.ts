/** `config explain`: which crates a machine gets, and why. */
import type { Command } from "commander";
import type { Column, HeadingLine } from "../../../adapters/terminal/listing.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import {
  conditionStates,
  crateOriginText,
  lineOriginText,
  machineStateText,
  unseenText,
  waitsForText,
  whyNoPolicy,
  withheldText,
} from "../../../adapters/wording/explanation-text.ts";
import { attachShow, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

export interface Outputs {
  readonly "config explain": Explained;
}

type Explained = Answer<"config-explain">;
type Variable = Explained["crates"][number]["variables"][number] & { readonly crate: string };

const columns: readonly Column<Variable>[] = [
  { name: "CRATE", of: ({ crate }) => crate },
  { name: "VARIABLE", of: ({ name }) => name },
  { name: "FROM", of: ({ from, layer }) => layer ?? from },
  { name: "VALUE", of: ({ value }) => value.replaceAll("\n", "\\n") },
];

export function addExplain(group: Command, host: CliHost): void {
  const command = group
    .command("explain")
    .description("Which crates a machine gets and why: the line that matches, and where each variable comes from.")
    .argument("<envoy>", "its hostname, short name or key; a hostname need not be enrolled");
  withExample(command, "vigocli config explain web3.example.com");
  attachShow(command, host, (session, _options, [envoy = ""]) => showExplanation(session, envoy));
}

/** During a rollout the server is busy until it has read the base from its disk, so this asks until --timeout. */
async function askExplanation(session: Session, envoy: string): Promise<Answer<"config-explain">> {
  const pauseMs = 500;
  for (let leftMs = session.timeoutMs; ; leftMs -= pauseMs) {
    try {
      return await session.ask("config-explain", { envoy });
    } catch (caught) {
      if (refusalIn(caught).code !== "BUSY" || leftMs < pauseMs || !(await session.host.pause(pauseMs))) throw caught;
    }
  }
}

async function showExplanation(session: Session, envoy: string): Promise<void> {
  const explained = await askExplanation(session, envoy);
  const { machine, crates, more } = explained;
  const heading = factsOf(explained);
  if (!session.isTable || !session.options.headers) return session.showFacts(heading, explained, machine.hostname);
  session.show({
    rows: crates.flatMap(({ name: crate, variables }) => variables.map((one) => ({ ...one, crate }))),
    columns,
    nameOf: ({ name }) => name,
    json: () => explained,
    heading,
    footing: more === 0 ? [] : [["more", `${countText(more, "variable")} not shown`]],
  });
}

function factsOf(explained: Explained): readonly HeadingLine[] {
  const { machine, version, unseen, waitsFor, withheld, isMatched, line, otherLines, crates, hidden } = explained;
  const lineText = (one: NonNullable<typeof line>): string => `${one.match} (${lineOriginText(one)})`;
  const others = isMatched ? "also matches, too late" : "comes close";
  const why = whyNoPolicy(explained);
  const next = version === null ? "vigocli config publish" : "add a line for it to stacks/envoys.vgo, and publish";
  return [
    ["machine", `${machine.hostname}: ${machineStateText(machine.state)}`],
    ["version", version === null ? "-" : String(version)],
    ...(unseen === null ? [] : [["unseen", unseenText(unseen)] as const]),
    ...(waitsFor === undefined ? [] : [["rollout", waitsForText(waitsFor)] as const]),
    ...(withheld === undefined ? [] : [["withheld", withheldText(withheld, version)] as const]),
    ["line", why ?? (line === null ? "one matches" : lineText(line))],
    ...otherLines.map((one) => [others, lineText(one)] as const),
    ...crates.flatMap(({ name, resources, conditions = [], ...origin }): HeadingLine[] => [
      ["crate", `${name}, ${countText(resources, "resource")}${crateOriginText(origin)}`],
      ...conditions.map(({ resource, when, state }) => [conditionStates[state], `${resource}, when ${when}`] as const),
    ]),
    ...(line !== null && crates.length === 0 ? [["crate", "none: its line names no crate"] as const] : []),
    ...(hidden === undefined ? [] : [["hidden", hidden] as const]),
    ...(why === null || (waitsFor ?? withheld) !== undefined ? [] : [["next", next] as const]),
  ];
}
