/** `envoys inventory`: the fleet as Ansible or Prometheus reads it. It writes all of that or nothing. */
import { existsSync, lstatSync } from "node:fs";
import { resolve } from "node:path";
import { Argument, InvalidArgumentError, Option, type Command } from "commander";
import { openFileMode, saveFile } from "../../../adapters/os/files.ts";
import {
  connectChoices,
  inventoryFormats,
  inventoryText,
  usualTargetPort,
  type InventoryStyle,
} from "../../admin-api/inventory/formats.ts";
import { attach, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { factOption, factsHelp } from "./envoy-facts.ts";
import { conditionOptions, filterOf, type FilterOptions } from "./envoy-filter.ts";

type ByName<Value> = Readonly<Record<string, Value>>;
type Variables = ByName<string | number | boolean | readonly string[]>;

export interface Outputs {
  readonly "envoys inventory":
    | {
        readonly all: {
          readonly hosts: ByName<Variables>;
          readonly children: ByName<{ readonly hosts: ByName<null> }>;
        };
      }
    | ByName<{ readonly hostvars: ByName<Variables> } | { readonly hosts: readonly string[] }>
    | readonly { readonly targets: readonly string[]; readonly labels: ByName<string> }[];
}

interface InventoryOptions extends FilterOptions, Pick<InventoryStyle, "connect"> {
  readonly crate?: string;
  readonly port?: number;
  readonly maxAge?: string;
  readonly partial: boolean;
  readonly out?: string;
}

export function addInventory(group: Command, host: CliHost): void {
  const command = group
    .command("inventory")
    .description("The machines of all bolts with their crates, as JSON for Ansible or Prometheus.")
    .addArgument(new Argument("<format>", "who reads it").choices(inventoryFormats))
    .option("--out <file>", "replace this file in one step, and keep it after an error")
    .option("--port <port>", `the port of SSH, or of the exporter (${usualTargetPort})`, portOf)
    .addOption(
      new Option("--connect <by>", "by what the machines are reached").choices(connectChoices).default("address"),
    )
    .option("--max-age <duration>", "take a bolt as missing if its copy here is older")
    .option("--partial", "go on although a bolt is missing", false)
    .option("--crate <crate>", "only envoys that get this crate")
    .option("--hostname <pattern>", "only envoys whose hostname matches")
    .option("--bolt <bolt>", "only envoys of this bolt");
  withExample(
    conditionOptions(command).addOption(factOption()).addHelpText("after", factsHelp),
    "vigocli envoys inventory ansible --out fleet.json",
    "vigocli envoys inventory prometheus --crate nginx --port 9113 --out nginx.json",
  );
  attach<InventoryOptions>(command, host, async (session, options, [format]) => {
    if (!session.isTable && session.format !== "json")
      throw badUsage("An inventory is always JSON.", session.format, "repeat the command without -o");
    // Commander has checked the format.
    const pieces = await gather(session, options, format as InventoryStyle["format"]);
    if (options.out === undefined) pieces.forEach((piece) => host.out(piece));
    else replace(resolve(host.workingFolder, options.out), pieces);
  });
}

function portOf(text: string): number {
  if (/^[1-9]\d*$/u.test(text) && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError("A port is a number from 1 to 65535.");
}

async function gather(
  session: Session,
  options: InventoryOptions,
  format: InventoryStyle["format"],
): Promise<string[]> {
  const { crate = null, maxAge = null, port = null, connect, partial } = options;
  const { at: _at, by: _by, ...filter } = filterOf(options);
  const notes = new Set<string>();
  const pieces: string[] = [];
  let count = 0;
  const ask = async (cursor: string | null): Promise<Answer<"inventory">> => {
    const page = await session.ask("inventory", {
      ...filter,
      crate,
      maxAge,
      partial: partial ? "true" : "false",
      cursor,
    });
    for (const name of page.missing) notes.add(`Warning: the inventory may lack machines of ${name}.`);
    for (const name of page.away) notes.add(`Warning: ${name} is away, so its machines are listed as last known.`);
    count += page.hosts.length;
    return page;
  };
  for await (const piece of inventoryText(ask, { format, port, connect })) pieces.push(piece);
  if (count === 0) notes.add("The inventory is empty: no envoy matches.");
  for (const note of notes) session.note(note);
  return pieces;
}

/** A file that is there keeps its owner and mode, by which another program may read it. */
function replace(path: string, pieces: readonly string[]): void {
  const before = existsSync(path) ? lstatSync(path) : undefined;
  if (before?.isFile() === false)
    throw badUsage(
      "--out replaces only a plain file, and no link, folder or device.",
      path,
      "name a file, or leave --out out",
    );
  const bytes = Buffer.concat(pieces.map((piece) => Buffer.from(piece)));
  saveFile(path, bytes, before === undefined ? openFileMode : before.mode & 0o777, before);
}
