/** The pages of docs/reference, made from the schemas of server.yaml and scenarios, the errors and the limitations. */
import { z } from "zod";
import { limitForms } from "../../../sim/figures/bounds.ts";
import { figureTable } from "../../../sim/figures/table.ts";
import { headlineOf, limitationsBySubject } from "../../../sim/invariants/limitations/all.ts";
import type { Limitation } from "../../../sim/invariants/limitations/limitation.ts";
import { scenarioSchema } from "../../../sim/scenario/grammar.ts";
import { keysReadAtStart } from "../../adapters/config/reload.ts";
import { serverFile } from "../../adapters/config/schema.ts";
import { required } from "../../core/kernel/assert.ts";
import { errorOf, type ErrorTraits } from "../../core/kernel/errors/catalog.ts";
import { commandErrors, policyErrors } from "../../core/kernel/errors/command-errors.ts";
import { hostErrors } from "../../core/kernel/errors/host-errors.ts";
import { reportedErrors } from "../../core/kernel/errors/reported-errors.ts";
import { envoyErrors, membershipErrors, standbyErrors } from "../../core/kernel/errors/spanner-errors.ts";
import { toolErrors } from "../../core/kernel/errors/tool-errors.ts";
import { receivedCode } from "../../core/kernel/refusal.ts";

/** The part of JSON Schema that the pages show. */
interface Schema {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  readonly additionalProperties?: Schema | boolean;
  readonly propertyNames?: Schema;
  readonly items?: Schema;
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly maximum?: number;
}

/** The text of each page, by the name of its file. */
export function referencePages(): Record<string, string> {
  return {
    "settings.md": settingsPage(),
    "scenarios.md": scenariosPage(),
    "codes.md": codesPage(),
    "limitation-ids.md": limitationsPage(),
  };
}

function limitationsPage(): string {
  return page("Ids of known limitations", [
    "A verdict of the simulator names a [known limitation](known-limitations.md) by its id. `vigosim explain ID` says in full what happens, and what to do.",
    ...Object.entries(limitationsBySubject).flatMap(([subject, group]) => [
      `## ${subject.charAt(0).toUpperCase()}${subject.slice(1)}`,
      table(
        ["id", "what happens"],
        Object.entries<Limitation>(group).map(([id, limitation]) => [code(id), headlineOf(limitation)]),
      ),
    ]),
  ]);
}

function settingsPage(): string {
  const needsRestart = (key: string): boolean => keysReadAtStart.some((start) => `${key}.`.startsWith(`${start}.`));
  const rows = settingsIn(z.toJSONSchema(serverFile, { io: "input" }) as Schema).map(({ key, field }) => [
    code(key),
    about(field),
    needsRestart(key) ? "restart" : "SIGHUP",
  ]);
  return page("Settings of server.yaml", [
    "See [the guide](../operating/server.md#change-a-setting). Editors take [the schema](../schemas/server.schema.json). Words such as `info`, `off` and `auto` may have any letter case; keys and units may not.",
    table(["key", "means", "applied by"], rows),
  ]);
}

function scenariosPage(): string {
  const schema = z.toJSONSchema(scenarioSchema, { io: "input" }) as Schema;
  const formsIn = (list: string): Schema[] => formsOf(required(schema.properties?.[list]?.items, `no list ${list}`));
  const events = (tag: string): string[][] =>
    formsIn("steps").flatMap((form) => {
      const name = form.properties?.[tag];
      return name === undefined
        ? []
        : [[code(name.const), plain(form.description), fields(form, ["at", "id", "when", "dry_run", tag])]];
    });
  const always = required(formsIn("expect")[0]?.properties?.["always"], "the first expectation is not `always`");
  const states = formsOf(always).map((form) => [code(`{${(form.required ?? []).join(", ")}}`), fields(form, [])]);
  const settings = settingsIn(schema).map(({ key, field }) => [code(key), about(field)]);
  return page("Scenario files", [
    "See [Scenarios](../simulator/scenarios.md). Fields in brackets are optional. `vigosim list --all` names the scenarios that ship.",
    "## Settings",
    table(["key", "means"], settings),
    "## Steps",
    "Each has `at`, and may have an `id` by which an expectation asks for its answer. With `when: STATE`, it [waits for that state](../simulator/scenarios.md#wait-for-a-state). With `dry_run: true`, its orders are only dry runs. With `dry_run: first`, each order is given after its dry run.",
    table(["do", "what happens", "fields"], events("do")),
    "## Faults",
    "Each has `at`.",
    table(["fault", "what happens", "fields"], events("fault")),
    "## States",
    "On a server, `vigo_notes_total` counts the events that `noted` takes.",
    table(["state", "fields"], states),
    "## Figures",
    "`{figure: NAME, at_most: LIMIT}` in `expect` puts a bound on one of these.",
    table(
      ["figure", "means", "its limit is"],
      Object.entries(figureTable).map(([name, kind]) => [code(name), kind.about, limitForms[kind.unit]]),
    ),
  ]);
}

const codesLegend = [
  "- **exit** is the [exit code](scripting.md#exit-codes) of `vigocli` and `vigo`.",
  "  `vigo run --once` exits with 5 when a bolt tells it to wait, whatever the code. `vigosrv` exits with 2 when it",
  "  cannot use its command line or server.yaml, with 4 for `LICENSE_REFUSED`, and with 1 for every other code.",
  "- **http** is the status when the REST API answers with the code; many codes never leave their host. A fault of",
  "  the HTTP request itself has the usual status, such as 413 for a large body and 404 for a missing page or file.",
  '- **retry** says whether to send the same request again. "no": it fails until the cause is removed. "later": the',
  '  cause usually passes by itself. "check first": the order may have been carried out, wholly or in part.',
  "- **next** is the usual next step. An error often names a more exact one.",
].join("\n");

function codesPage(): string {
  const all = ["exit", "http", "retry"] as const;
  return page("Error codes", [
    "Codes are stable; their sentences may change. [Troubleshooting](../incidents/troubleshooting.md) starts from symptoms.",
    codesLegend,
    "A server of another release may send a code that is not listed. Such a code exits with 2 if it ends in " +
      "`_INVALID` (status 400), `_UNKNOWN` (404) or `_AMBIGUOUS` (409), and otherwise with 1 (409).",
    "## Commands, requests and access",
    codesTable(commandErrors, all),
    "## Policies and authors",
    codesTable(policyErrors, all),
    "## Members of a spanner",
    codesTable(membershipErrors, all),
    "## Envoys",
    codesTable(envoyErrors, all),
    "## Standby",
    codesTable(standbyErrors, all),
    "## Files, keys, licenses and disks",
    codesTable(hostErrors, all),
    "## In runs, statuses and logs",
    "A resource can also fail with a code of another section, such as `USER_UNKNOWN` or `STORAGE_READONLY`. " +
      "`vigo run --once` exits with 1 when a resource has failed, whatever its code.",
    codesTable(reportedErrors, []),
    "## vigosim, vigolicense and the build",
    "Here **exit** is the exit code of the program that prints the error. `REPORT_UNWRITTEN` exits with 1 once the " +
      "runs have been played. A scenario that was found in a folder, and is too large or cannot be played here, is " +
      "only left out. For codes of other sections, `vigosim` exits with 2, the build with 1, and `vigolicense` " +
      "with 1 for `STORAGE_` codes and otherwise with 2.",
    codesTable(toolErrors, ["exit"]),
  ]);
}

function codesTable(entries: object, columns: readonly ("exit" | "http" | "retry")[]): string {
  const row = (name: string, error: ErrorTraits): string[] => [
    code(name),
    ...columns.map((column) => String(error[column])),
    plain(error.meaning),
    plain(error.next),
  ];
  const names = Object.keys(entries).sort();
  return table(
    ["code", ...columns, "meaning", "next"],
    names.map((name) => row(name, errorOf(receivedCode(name)))),
  );
}

/** The settings below an object, each with its dotted key. */
function settingsIn({ properties = {} }: Schema, prefix = ""): { key: string; field: Schema }[] {
  return Object.entries(properties).flatMap(([name, field]) => {
    const key = prefix + name;
    const { additionalProperties: named, items = {} } = field;
    if (field.properties !== undefined) return settingsIn(field, `${key}.`);
    if (typeof named === "object" && named.properties !== undefined) return settingsIn(named, `${key}.NAME.`);
    return [{ key, field }, ...settingsIn(items, `${key}[].`)];
  });
}

/** The alternatives of a union, or the schema itself. */
function formsOf(schema: Schema): Schema[] {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

function fields(form: Schema, omitted: readonly string[]): string {
  return Object.entries(form.properties ?? {})
    .filter(([name]) => !omitted.includes(name))
    .map(([name, field]) => `${code(form.required?.includes(name) === true ? name : `[${name}]`)} ${about(field)}`)
    .join("<br>");
}

/** A field's description, followed by the words that it takes, its maximum and its default. */
function about(field: Schema): string {
  const { maximum = Infinity } = field;
  const all = formsOf(field).flatMap((form) => (form.items ?? form.propertyNames ?? form).enum ?? form.const ?? []);
  const words = [...new Set(all)];
  const preset = typeof field.default === "string" ? field.default : JSON.stringify(field.default);
  return [
    plain(field.description),
    words.length > 0 ? `${field.anyOf === undefined ? "Takes" : "Also takes"} ${words.map(code).join(", ")}.` : "",
    maximum < Number.MAX_SAFE_INTEGER ? `At most ${maximum}.` : "",
    field.default === undefined ? "" : `Default: ${code(preset)}.`,
  ]
    .filter((part) => part !== "")
    .join(" ");
}

function page(title: string, blocks: readonly string[]): string {
  return `${[`# ${title}`, "<!-- Written by `npm run generate`; do not edit. -->", ...blocks].join("\n\n")}\n`;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function code(value: unknown): string {
  return `\`${String(value)}\``;
}

/** The text on one line, with the characters escaped that mean something in a Markdown table. */
function plain(text = ""): string {
  return text.replaceAll(/[\\|*<[]/gu, "\\$&").replaceAll(/\s+/gu, " ");
}
