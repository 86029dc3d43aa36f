/** The pages of docs/reference, made from the schemas and the refusals of the source. */
import { scenarioJsonSchema } from "../sim/scenario/grammar.ts";
import { keysReadAtStart } from "../src/adapters/config/reload.ts";
import { serverJsonSchema } from "../src/adapters/config/schema.ts";
import { exitCodeOf } from "../src/adapters/terminal/exit-codes.ts";
import { usualNextStep } from "../src/adapters/terminal/next-steps.ts";
import { loadSources } from "../test/tidy/source.ts";
import { codeTexts, hasWords } from "./code-texts.mjs";

/** For codes whose sentence is put together at run time, so that the source does not show it. */
const summaries = {
  ACCOUNT_CONFLICT:
    "A user or group conflicts with an account here or in a directory service, or root would be harmed.",
  ADDRESS_REFUSED: "A URL is not https, has a user in it, or is link-local without --allow-address.",
  ALREADY_MEMBER: "This server, key or successor belongs or belonged to a spanner.",
  CLAIM_INVALID: "A name, pattern or address of server.yaml cannot go into the member list.",
  CRON_BAD: "Cron would misread the name, schedule or command.",
  FILE_NOT_WRITTEN: "The file exists, or cannot be written.",
  HOSTNAME_INVALID: "This is not a hostname.",
  IDENTITY_CORRUPT: "The bolt's key is damaged, or does not open with this master key.",
  KEYS_UNSAFE: "The home, .ssh or authorized_keys belongs to another user, or others can write in the home.",
  LICENSE_LIMIT: "The license allows no more envoys.",
  LICENSE_NOT_YET: "The network interface or machine id that the license is bound to is missing.",
  MUTANT_INVALID: "The catalog of planted bugs has a mistake, or no longer fits the sources.",
  NAME_SERVICE: "A directory service does not answer, or no longer tells of a user or group that it had.",
  NOT_ARRIVED: "The envoy was handed over, and has not checked in at its new bolt.",
  NO_FOLDER: "The folder does not exist, and no resource makes it.",
  PATH_BAD: "The path is not absolute, holds .., or leads through a file or a loop of links.",
  PATH_REFUSED: "The system refuses the path: a name that is too long, a mount point, a program in use.",
  PATH_TAKEN: "Something of another kind is at the path: a link, a folder, a device.",
  PATTERN_INVALID: "This is not a pattern, or holds a range of numbers.",
  SCENARIO_INVALID: "The scenario has a mistake at the line and column given.",
  SCENARIO_MISSING: "There is no such file, or no .yaml below the folder.",
  SPANNER_CHANGED: "The data belongs to a spanner, and server.yaml says standalone or another spanner_id.",
};

/** The text of each page, by the name of its file. */
export function referencePages() {
  return { "settings.md": settingsPage(), "scenarios.md": scenariosPage(), "codes.md": codesPage() };
}

function settingsPage() {
  const needsRestart = (key) => keysReadAtStart.some((start) => `${key}.`.startsWith(`${start}.`));
  const rows = leavesOf(serverJsonSchema()).map(([key, field]) => [
    code(key),
    about(field),
    needsRestart(key) ? "restart" : "SIGHUP",
  ]);
  return page("Settings of server.yaml", [
    "See [OPERATING](../OPERATING.md#serveryaml). Editors take [the schema](../schemas/server.schema.json).",
    table(["key", "means", "applied by"], rows),
  ]);
}

function scenariosPage() {
  const schema = scenarioJsonSchema();
  const { steps, expect } = schema.properties;
  const events = (tag) =>
    formsOf(steps.items)
      .filter(({ properties }) => tag in properties)
      .map((form) => [code(form.properties[tag].const), plain(form.description), fields(form, ["at", "id", tag])]);
  const states = formsOf(formsOf(expect.items)[0].properties.always).map((form) => [
    code(`{${form.required.join(", ")}}`),
    fields(form, []),
  ]);
  const settings = leavesOf(schema).map(([key, field]) => [code(key), about(field)]);
  return page("Scenario files", [
    "See [SCENARIOS](../SCENARIOS.md). Fields in brackets are optional. `vigosim list` names the scenarios that ship.",
    "## Settings",
    table(["key", "means"], settings),
    "## Steps",
    "Each has `at`, and may have an `id` by which an expectation asks for its answer.",
    table(["do", "what happens", "fields"], events("do")),
    "## Faults",
    "Each has `at`.",
    table(["fault", "what happens", "fields"], events("fault")),
    "## States",
    "On a server, `vigo_notes_total` counts the events that `noted` takes.",
    table(["state", "fields"], states),
  ]);
}

function codesPage() {
  const texts = codeTexts(loadSources(["src", "transports", "sim"], [".ts"]));
  const names = new Set([...texts.map((text) => text.code), ...Object.keys(summaries)]);
  const rows = [...names].sort().flatMap((name) => {
    const own = texts.filter((text) => text.code === name);
    const usual = ({ path = "" }) => (path.startsWith("sim/") ? undefined : usualNextStep(name)) ?? "";
    const lines = (own.length > 0 ? own : [{ message: "", next: "" }])
      .map((text) => ({ ...text, next: text.next || usual(text) }))
      .map(({ message, next }) => ({ message: hasWords(message) ? message : (summaries[name] ?? "…"), next }))
      .filter(({ message, next }) => hasWords(message + next))
      .map(({ message, next }) => plain(message) + (next === "" ? "" : ` **Next:** ${plain(next)}`));
    const exit = own.some(({ path }) => !path.startsWith("sim/")) ? exitCodeOf(name) : "";
    return lines.length === 0 ? [] : [[code(name), exit, [...new Set(lines)].join("<br>")]];
  });
  return page("Error codes", [
    "What the programs print with each code; … stands for the details of the case. " +
      "[TROUBLESHOOTING](../TROUBLESHOOTING.md) starts from symptoms.",
    "The exit code is that of `vigocli` and `vigo`. `vigosrv` exits with 2 for its configuration, 4 for its " +
      "license and otherwise 1; `vigosim` with 2 for bad input.",
    table(["code", "exit", "messages"], rows),
  ]);
}

/** The settings below an object, each with its dotted key. */
function leavesOf(schema, prefix = "") {
  return Object.entries(schema.properties).flatMap(([name, field]) => {
    const key = prefix + name;
    if (field.properties !== undefined) return leavesOf(field, `${key}.`);
    if (field.additionalProperties?.properties) return leavesOf(field.additionalProperties, `${key}.NAME.`);
    return [[key, field], ...(field.items?.properties ? leavesOf(field.items, `${key}[].`) : [])];
  });
}

function formsOf(schema) {
  return (schema.anyOf ?? schema.oneOf)?.flatMap(formsOf) ?? [schema];
}

function fields({ properties, required }, omitted) {
  return Object.entries(properties)
    .filter(([name]) => !omitted.includes(name))
    .map(([name, field]) => `${code(required.includes(name) ? name : `[${name}]`)} ${about(field)}`)
    .join("<br>");
}

function about(field) {
  const words = formsOf(field).flatMap((form) => (form.items ?? form.propertyNames ?? form).enum ?? form.const ?? []);
  const preset = typeof field.default === "string" ? field.default : JSON.stringify(field.default);
  return [
    plain(field.description ?? ""),
    words.length > 0 ? `${field.anyOf ? "Also takes" : "Takes"} ${words.map(code).join(", ")}.` : "",
    field.maximum < Number.MAX_SAFE_INTEGER ? `At most ${field.maximum}.` : "",
    preset === undefined ? "" : `Default: ${code(preset)}.`,
  ]
    .filter((part) => part !== "")
    .join(" ");
}

function page(title, blocks) {
  return `${[`# ${title}`, "<!-- Written by `npm run generate`; do not edit. -->", ...blocks].join("\n\n")}\n`;
}

function table(head, rows) {
  return [head, head.map(() => "---"), ...rows].map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function code(text) {
  return `\`${text}\``;
}

function plain(text) {
  return text
    .replaceAll(/[\\|*<[]/gu, "\\$&")
    .replaceAll(/\s+/gu, " ")
    .replaceAll(/…+/gu, "…");
}
