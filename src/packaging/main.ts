/** `npm run release`. Exit codes: 0 done, 1 failed, 2 bad usage. */
import { readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { Command, Option } from "commander";
import { Refused, storageRefusal, systemCode } from "../adapters/os/refused.ts";
import { refusalText } from "../adapters/terminal/refusal-text.ts";
import { processors } from "../programs/admin-api/bootstrap/agent-files.ts";
import { makeRelease, parts, type ReleaseOptions } from "./release.ts";

const checkout = fileURLToPath(new URL("../..", import.meta.url));
const built = join(checkout, ".build");
const flags = new Command("npm run release --")
  .description("Makes single files, Debian packages and images of this checkout, with checksums, SBOM and licenses.")
  .option("--out <dir>", "where they go; an earlier release there is replaced", join(built, "release"))
  .option("--cache <dir>", "where downloads are kept", join(built, "downloads"))
  .addOption(new Option("--processors <name...>", "only for these").choices(processors).default(processors))
  .addOption(new Option("--parts <name...>", "only these beside the agents").choices(parts).default(parts))
  .option("--sign <key>", "sign the checksums with this key of gpg, and make the folder an apt repository")
  .option("--quick", "compress little, for trials", false)
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse()
  .opts<Omit<ReleaseOptions, "checkout" | "run" | "onStep">>();
/** npm runs scripts in the checkout, and passes the folder where the command was typed in INIT_CWD. */
const typedIn = process.env["INIT_CWD"] ?? ".";
const out = resolve(typedIn, flags.out);

process.umask(0o022);
// Ctrl-C ends the tool that is running, which fails the build and lets it clear up.
process.on("SIGINT", () => undefined);
try {
  await makeRelease({
    ...flags,
    checkout,
    out,
    cache: resolve(typedIn, flags.cache),
    run: join(built, "run"),
    onStep: (step) => void process.stderr.write(`release: ${step}\n`),
  });
  for (const name of readdirSync(out)) process.stdout.write(`${join(out, name)}\n`);
} catch (caught) {
  if (!(caught instanceof Refused) && systemCode(caught) === undefined) throw caught;
  const path = (caught as NodeJS.ErrnoException).path ?? out;
  process.stderr.write(refusalText((caught instanceof Refused ? caught : storageRefusal(path, caught)).refusal));
  process.exitCode = 1;
}
