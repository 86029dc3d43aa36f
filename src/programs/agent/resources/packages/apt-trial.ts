/**
 * Has apt try a repository in a scratch folder, before anything is written to /etc/apt. One source that apt cannot read
 * stops all its work, and one that it cannot fetch fails every `apt-get update`.
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { Refused } from "../../../../adapters/os/refused.ts";
import { debianArchitecture, repositoryPath, sourcesFolder } from "../../../../core/policy/kinds/apt-repository.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import { requireSuccess, resultText, StillRunning } from "../commands/program-result.ts";
import type { RunProgram } from "../commands/program.ts";

interface Candidate {
  readonly name: string;
  readonly architectures: readonly string[];
  readonly keyring: string | null;
  /** Its entry, by default with the keyring in its final place. */
  readonly entry: (keyringPath?: string) => string;
}

/** Throws `Refused` (REPOSITORY_FAILED). */
export async function requireUsable(
  { name, keyring, entry, architectures }: Candidate,
  run: RunProgram,
): Promise<void> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), "vigo-apt-"));
  const folder = temporary.path;
  const at = (...names: string[]): string => join(folder, ...names);
  const update = async (parts: string, what: string, ...options: string[]): Promise<string> => {
    const settings = ["-c", at("apt.conf"), "-o", `Dir::Etc::SourceParts=${at(parts)}`, ...options];
    const result = await run(["apt-get", "-qq", ...settings, "update"], { timeoutS: resourceLimits.downloadS });
    if (result.type === "canceled") throw new StillRunning(resultText(result));
    return requireSuccess(result, "REPOSITORY_FAILED", `Nothing was changed, since apt cannot ${what}`, name);
  };
  for (const inner of ["all", "alone", "lists"]) mkdirSync(at(inner));
  writeFileSync(at("apt.conf"), settingsFor(at("lists")));
  writeFileSync(at("key.asc"), keyring ?? "");
  // Apt fetches and verifies as a user of its own.
  for (const path of [folder, at("lists"), at("key.asc")]) chmodSync(path, 0o755);
  const own = basename(repositoryPath({ name }));
  for (const other of existsSync(sourcesFolder) ? readdirSync(sourcesFolder) : [])
    if (other !== own) symlinkSync(join(sourcesFolder, other), at("all", other));
  writeFileSync(at("all", own), entry());
  writeFileSync(at("alone", own), entry(at("key.asc")));
  await update("all", "read this repository together with the machine's other sources", "--print-uris");
  const said = await update("alone", "fetch and verify this repository", "-o", "Dir::Etc::SourceList=/dev/null");
  requireOffered(
    architectures.flatMap((words) => words.split(" ")),
    at("lists"),
  );
  const lacking = /doesn't have the component '([^']*)'/u.exec(said)?.[1];
  if (lacking === undefined) return;
  const message = "Nothing was changed, since the repository has no such component; correct `components`.";
  throw new Refused({ code: "REPOSITORY_FAILED", message, value: lacking });
}

/** Apt passes over an architecture that a repository lacks. That is harmless for a real one beside one that it has. */
function requireOffered(wanted: readonly string[], lists: string): void {
  const offered = readdirSync(lists)
    .filter((name) => name.endsWith("Release"))
    .flatMap(
      (name) => /^Architectures:(.*)/mu.exec(readFileSync(join(lists, name), "utf8"))?.[1]?.match(/\S+/gu) ?? [],
    );
  const lacking = wanted.filter((one) => !offered.includes(one));
  const getsNothing = offered.length > 0 && !offered.includes("all") && lacking.length === wanted.length;
  const value = lacking.find((one) => getsNothing || !debianArchitecture.test(one));
  if (value === undefined) return;
  const only = offered.length === 0 ? "" : `, only ${[...new Set(offered)].join(", ")}`;
  const message = `Nothing was changed, since the repository has no such architecture${only}; correct \`architectures\`.`;
  throw new Refused({ code: "REPOSITORY_FAILED", message, value });
}

/** The machine's proxies and passwords apply. Its lists, caches and hooks are left out. */
function settingsFor(lists: string): string {
  return `#clear APT::Update;
APT::Update::Error-Mode "any";
Acquire::Languages "none";
Dir::State::Lists "${lists}";
Dir::Cache::pkgcache "";
Dir::Cache::srcpkgcache "";
`;
}
