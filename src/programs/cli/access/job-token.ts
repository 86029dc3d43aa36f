/** Gets the identity token of a CI job. A login saves where it comes from, and never the token. */
import { z } from "zod";
import { Refused } from "../../../adapters/os/refused.ts";
import { jsonFields, smallRequest } from "../../../adapters/os/small-request.ts";
import { unquoted } from "../../../core/kernel/pasted-text.ts";
import type { CliHost } from "../host.ts";
import { loadUserText } from "../../../adapters/os/user-text.ts";

export const jobSource = z.union([
  z.strictObject({ from: z.literal("ci"), audience: z.string().optional() }),
  z.strictObject({ from: z.literal("file"), path: z.string() }),
  z.strictObject({ from: z.literal("command"), command: z.string(), folder: z.string() }),
]);
export type JobSource = z.output<typeof jobSource>;

const bytesMax = 65_536;
const commandMs = 60_000;

/**
 * The audience is the address that the user gave. It never comes from the server, which could name another bolt and
 * then use the token there. Rejects with `Refused`: JOB_TOKEN_MISSING, PROVIDER_UNAVAILABLE and the codes of storage.
 */
export async function jobToken(source: JobSource, server: string, { environment }: CliHost): Promise<string> {
  if (source.from === "file") return tokenIn(loadUserText(source.path, bytesMax), `The file ${source.path}`);
  if (source.from === "command") {
    // Imported on demand, since every command of vigocli loads this file.
    const { spawnSync } = await import("node:child_process");
    const options = { shell: true, cwd: source.folder, env: environment, timeout: commandMs, maxBuffer: bytesMax };
    const { status, stdout } = spawnSync(source.command, { ...options, encoding: "utf8" });
    if (status === 0) return tokenIn(stdout, "The command's output");
    const how = status === null ? "did not finish" : `exited with ${status}`;
    throw missing(`The command for the identity token ${how}.`, "run it by itself to see why");
  }
  const given = environment["VIGO_ID_TOKEN"] ?? "";
  return given === "" ? fromGitHub(source.audience ?? server, environment) : tokenIn(given, "VIGO_ID_TOKEN");
}

async function fromGitHub(audience: string, environment: CliHost["environment"]): Promise<string> {
  const { ACTIONS_ID_TOKEN_REQUEST_URL: address = "", ACTIONS_ID_TOKEN_REQUEST_TOKEN: bearer = "" } = environment;
  const permit = "on GitHub, give the job the permission id-token: write";
  const url = URL.parse(address);
  if (url === null || bearer === "")
    throw missing("This job is offered no identity token.", `${permit}; on GitLab, add VIGO_ID_TOKEN to its id_tokens`);
  url.searchParams.set("audience", audience);
  const proxies = (name: string): string | undefined => environment[name] ?? environment[name.toUpperCase()];
  const answer = await smallRequest(url, { proxies, headers: { authorization: `Bearer ${bearer}` } });
  if ("failure" in answer) {
    const message = `GitHub gives no identity token (${answer.failure}).`;
    throw new Refused({ code: "PROVIDER_UNAVAILABLE", message, value: url.host, next: "run the job again" });
  }
  if (answer.status !== 200) throw missing(`GitHub refuses an identity token with status ${answer.status}.`, permit);
  return tokenIn(jsonFields(answer.text)["value"], "GitHub's answer");
}

/** Anything but a JWT may be another secret, so it is neither sent nor shown. */
function tokenIn(text: unknown, where: string): string {
  const token = typeof text === "string" ? unquoted(text).trim() : "";
  if (/^[\w-]+\.[\w-]+\.[\w-]*$/u.test(token)) return token;
  const fault = text === undefined ? "is missing" : "is not an identity token";
  throw missing(`${where} ${fault}.`, "give one JWT and nothing else; an access token goes to --token-file");
}

function missing(message: string, next: string): Refused {
  return new Refused({ code: "JOB_TOKEN_MISSING", message, next });
}
