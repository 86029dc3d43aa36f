/**
 * Finds mistakes in server.yaml: values that are valid but mean something other than they seem to (IN-9). Servers may
 * already run on such files, so a start only warns of them; `config validate` refuses them.
 */
import { posix } from "node:path";
import { quoted } from "../../core/kernel/text.ts";
import { lintRange } from "../../core/pattern/number-range.ts";
import { lintHost } from "../input/address.ts";
import { lintPath } from "../input/path.ts";
import type { Path, Problem } from "../yaml/problem.ts";
import type { YamlFile } from "../yaml/read-yaml.ts";
import type { ServerFile } from "./schema.ts";
import { boltNameForm } from "./value-types.ts";

/** Returns a sentence about the mistake in a value, or undefined if the value has none. */
type Judge = (value: string) => string | undefined;

/** `folder` is the folder of server.yaml. */
export function lintServerFile({ value: file, problemAt }: YamlFile<ServerFile>, folder: string): Problem[] {
  const { server, spanner, policy } = file;
  const one = (path: Path, value: string, judge: Judge): Problem[] => {
    const message = judge(value);
    return message === undefined ? [] : [problemAt(path, { message, value })];
  };
  const each = (path: Path, values: readonly string[], judge: Judge): Problem[] =>
    values.flatMap((value, at) => one([...path, at], value, judge));
  const inData = pathFrom(posix.resolve(folder, server.data_dir));
  return [
    ...one(["server", "hostname"], server.hostname, lintToldHost),
    ...one(["server", "data_dir"], server.data_dir, pathFrom(folder)),
    ...Object.entries(server.tls).flatMap(([key, path]) => one(["server", "tls", key], path, inData)),
    ...each(["server", "tls_sans"], server.tls_sans, lintHost),
    ...each(["spanner", "patterns"], spanner.patterns, lintRange),
    ...each(["spanner", "patterns"], spanner.take_rest ? spanner.patterns : [], lintBesideRest),
    ...each(["policy", "accept"], policy.accept === "all" ? [] : policy.accept, lintAccept),
  ].sort((a, b) => a.line - b.line);
}

/**
 * Judges a path that is relative to `folder`. The advice names the place that the path means as written, because a
 * server whose path is corrected without moving the files would make new keys.
 */
function pathFrom(folder: string): Judge {
  return (path) => {
    const lintWarning = lintPath(path);
    if (lintWarning === undefined) return undefined;
    return `${lintWarning} As written it means ${quoted(posix.resolve(folder, path))}; move its files if you change it.`;
  };
}

function lintBesideRest(pattern: string): string | undefined {
  if (pattern !== "*") return undefined;
  return "This pattern leaves no rest, and no hostname for other bolts; with take_rest, leave it out.";
}

function lintToldHost(host: string): string | undefined {
  if (host !== "0.0.0.0" && host !== "::") return lintHost(host);
  return "This is an address to listen on; write the name or address at which others reach this server.";
}

function lintAccept(text: string): string | undefined {
  const name = text.toLowerCase();
  if (name === "all" || name === "*")
    return "In a list this is the name of one bolt; for every bolt write accept: all.";
  if (boltNameForm.test(name) || /^[0-9a-f]{64}$/u.test(name)) return undefined;
  const meant = name
    .trim()
    .split(/[\s,;]+/u)
    .map((word) => word.split(".", 1).join(""));
  const example = meant.every((word) => boltNameForm.test(word)) ? meant : ["east-1", "west-1"];
  return `No bolt can have this name or key; list short names or whole keys, as in [${example.join(", ")}].`;
}
