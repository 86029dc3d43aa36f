/** Writes the settings of a bolt into the text of a server.yaml. Comments and all other settings stay. */
import { isMap, isScalar, parseDocument, type Document } from "yaml";

/** What is not given keeps the value that the file has. */
export interface BoltSettings {
  readonly spannerId: string;
  readonly name?: string | undefined;
  readonly patterns?: readonly string[] | undefined;
  readonly takeRest?: boolean | undefined;
  readonly hostname?: string | undefined;
}

/** The values are not checked. Undefined if the text is no YAML, or a section to change is an alias. */
export function withBoltSettings(text: string, settings: BoltSettings): string | undefined {
  const document = parseDocument(text.replaceAll("\r\n", "\n"));
  if (document.errors.length > 0) return undefined;
  for (const [section, key, value] of changesOf(settings)) {
    if (value !== undefined && !setValue(document, section, key, value)) return undefined;
  }
  if (settings.takeRest === false) document.deleteIn(["spanner", "take_rest"]);
  const changed = document.toString({ lineWidth: 0, flowCollectionPadding: false });
  return text.includes("\r\n") ? changed.replaceAll("\n", "\r\n") : changed;
}

/** The keys that get a value, as in `spanner.name`. */
export function givenKeys(settings: BoltSettings): string[] {
  return changesOf(settings).flatMap(([section, key, value]) => (value === undefined ? [] : `${section}.${key}`));
}

type Value = string | true | readonly string[];

function changesOf(settings: BoltSettings): readonly (readonly [string, string, Value | undefined])[] {
  return [
    ["server", "hostname", settings.hostname],
    ["spanner", "mode", "spanner"],
    ["spanner", "spanner_id", settings.spannerId],
    ["spanner", "name", settings.name],
    ["spanner", "patterns", settings.patterns],
    ["spanner", "take_rest", settings.takeRest === true ? true : undefined],
  ];
}

function setValue(document: Document, section: string, key: string, value: Value): boolean {
  if (!isMap(document.contents)) document.contents = document.createNode({});
  const found = document.get(section, true);
  if (found === undefined || isScalar(found)) document.set(section, document.createNode({}));
  const map = document.get(section, true);
  if (!isMap(map)) return false;
  // Plain text goes into the scalar that is there, which keeps its comment.
  map.set(key, typeof value !== "object" ? value : document.createNode(value, { flow: true }));
  return true;
}
