/** `config pull`: fills stacks/ from a published version. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { nothingPublished, versionNotHere } from "../../../core/protocol/policy.ts";
import { asMutation, attach, showOutcome, withExample, type DryRunFields, type MutationOptions } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { serverReader } from "./policy-diff.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

export interface Outputs {
  readonly "config pull": Pulled & DryRunFields;
}

interface PullOptions extends MutationOptions {
  readonly stacks?: string;
}
type Pulled = Answer<"config-pull">;

export function addPull(group: Command, host: CliHost): void {
  const command = asMutation(group.command("pull"))
    .description("Fill stacks/ from the live version, or a kept one. Files that give way are kept in stacks/.pulls.")
    .argument("[version]", "its number, or the beginning of its row; the live one unless given")
    .option("--stacks <dir>", "a folder on this machine; else the server's stacks/, with authors ./stacks");
  withExample(command, "vigocli config pull", "vigocli config pull 3 --stacks /tmp/version-3");
  attach<PullOptions>(command, host, async (session, { stacks, dryRun }, [version]) => {
    const { askAuthors, ownStacks } = await import("../authors/live.ts");
    const { isOn } = await askAuthors(session);
    const own = isOn || stacks !== undefined ? ownStacks(session, stacks) : null;
    if (own !== null && !own.isServers) return show(session, await pullHere(session, own.folder, version, dryRun));
    show(session, await session.ask("config-pull", { version, dryRun }));
  });
}

async function pullHere(session: Session, folder: string, named: string | undefined, dryRun: boolean): Promise<Pulled> {
  const { fetchLive, fetchVersion } = await import("../authors/live.ts");
  const { fillStacks } = await import("../../../adapters/compiler/pull.ts");
  const live = await fetchLive(session);
  const { version, tree, policy, unseen } = named === undefined ? live : await fetchVersion(session, named);
  if (unseen !== null) throw new Refused(versionNotHere(unseen));
  if (policy.sources.length === 0) throw new Refused(nothingPublished);
  const changes = await fillStacks(folder, policy, serverReader(session), dryRun);
  const isLive = tree === live.tree;
  if (isLive && !dryRun) {
    // The bolt is told of the pull, so that it lets this folder be published. Without authors the folder is of use
    // also where the bolt refuses that.
    if (live.position?.isOn === true) await session.ask("config-pull", { filled: tree });
    else await session.ask("config-pull", { filled: tree, isRemote: true }).catch(refusalIn);
  }
  return { ...changes, version, tree, isLive };
}

function show(session: Session, pulled: Pulled): void {
  const { version, folder, written, removed, keptIn, isLive } = pulled;
  showOutcome(session, {
    isDryRun: pulled.dryRun,
    would: `fill ${folder} from version ${version}`,
    done: `${folder} now matches version ${version}${isLive ? "" : ", which is not the live one"}.`,
    facts: [
      ["version", String(version)],
      ...written.map((path) => ["new content", path] as const),
      ...removed.map((path) => ["not in it", path] as const),
      ...(keptIn === null ? [] : [["old files saved in", keptIn] as const]),
    ],
    json: pulled,
    name: String(version),
  });
}
