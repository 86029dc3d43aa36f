/** The command-line options of `vigo`, checked. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Command } from "commander";
import type { BoltEndpoint } from "../../core/fleet-model/statement.ts";
import { quoted } from "../../core/kernel/text.ts";
import { fullHostname } from "../../adapters/os/machine-name.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { parseDuration } from "../../adapters/yaml/units.ts";
import { toMs } from "../../core/kernel/time.ts";

export interface PlaceFlags {
  readonly root?: string;
  readonly state?: string;
}

export interface CommonFlags extends PlaceFlags {
  readonly logFormat: string;
}

const stateDefault = "/var/lib/vigo";
const grpcPortDefault = 1_530;

export function addCommonFlags(command: Command): Command {
  return command
    .option("--root <dir>", "a folder that stands for / (for trials, and without root)")
    .option("--state <dir>", `where key, place and work are kept; else DIR/.vigo with --root, else ${stateDefault}`)
    .option("--log-format <form>", "pretty or json", "pretty");
}

/** The root and the state directory. A null root means the whole machine. */
export function foldersOf({ root, state }: PlaceFlags): { readonly root: string | null; readonly folder: string } {
  const found = root === undefined ? null : resolve(root);
  const folder = state === undefined ? (found === null ? stateDefault : join(found, ".vigo")) : resolve(state);
  return { root: found, folder };
}

/** The same folders as options for the next command. */
export function folderFlagsText({ root, state }: PlaceFlags): string {
  const rootFlag = root === undefined ? "" : ` --root ${quoted(root)}`;
  return state === undefined ? rootFlag : `${rootFlag} --state ${quoted(state)}`;
}

/** The command that starts this agent. An agent from the Debian package or the bootstrap line is started by its unit. */
export function startText(flags: CommonFlags): string {
  const folders = folderFlagsText(flags);
  const hasUnit = process.execPath === "/usr/bin/vigo" || existsSync("/etc/systemd/system/vigo.path");
  return folders === "" && hasUnit ? "systemctl start vigo" : `vigo run${folders}`;
}

export function logFormatOf({ logFormat }: CommonFlags): "pretty" | "json" {
  if (logFormat === "pretty" || logFormat === "json") return logFormat;
  throw badUsage("--log-format must be pretty or json.", logFormat);
}

export function timeoutMsOf(text: string): number {
  const timeout = parseDuration(text);
  if (timeout === undefined) throw badUsage("The timeout is a duration such as 60s.", text);
  return toMs(timeout);
}

export function hostnameOf(name: string | undefined): string {
  return name ?? fullHostname().toLowerCase();
}

/** Endpoints at the address of `--server`: one for each pin of the token, since any of its bolts may be there. */
export function endpointsAt(server: string | undefined, endpoints: readonly BoltEndpoint[]): readonly BoltEndpoint[] {
  if (server === undefined) return endpoints;
  const found = /^(?:https:\/\/)?(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+)(?::(\d{1,5}))?\/?$/u.exec(server);
  const port = Number(found?.[2] ?? grpcPortDefault);
  if (found === null || port < 1 || port > 65_535) {
    throw badUsage("The server must be a gRPC address, https://HOST:PORT or HOST:PORT.", server);
  }
  return endpoints.map((endpoint) => ({ ...endpoint, addresses: [`${found[1] ?? ""}:${port}`] }));
}

export function badUsage(message: string, value: string): Refused {
  return new Refused({ code: "BAD_USAGE", message, value, next: "vigo --help" });
}
