/** The two builds of a run that mixes releases. Each reads what the other has stored as bytes. */
import type { PolicyMark } from "../../src/core/fleet-model/agent.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import type { Checker } from "../invariants/checker.ts";
import { thisBuild, type AgentFiles, type Build } from "../world/build.ts";
import type { SimWorld } from "../world/world.ts";
import { loadEarlierRelease } from "./earlier-build.ts";
import { earlierRelease, type ReleaseName } from "../world/release-names.ts";
import { ownFormats, partsOf, Storage, type Formats } from "./storage.ts";

export function buildsOf({ signatures }: SimWorld, checker: Checker): Record<ReleaseName, Build> {
  const earlier = loadEarlierRelease();
  const writtenEarlier = new WeakSet<object>();
  const storageOf = (release: ReleaseName, own: Formats, other: Formats): Storage =>
    new Storage({
      own,
      other,
      isForeign: (part) => writtenEarlier.has(part) !== (release === earlierRelease),
      verifier: signatures,
      onUnreadable: (what, why) =>
        checker.fail("storage", "", `the release ${release} cannot read ${what} that the other has stored: ${why}`),
    });
  const then = storageOf(earlierRelease, earlier.formats, ownFormats);
  const today = storageOf("current", ownFormats, earlier.formats);
  const noteWriter = (writes: readonly Write[]): void => {
    for (const part of writes.flatMap(partsOf)) writtenEarlier.add(part);
  };
  // The mark of a policy has a file of its own, which the earlier agent leaves alone. It counts for its catalog.
  const marks = new WeakMap<AgentFiles, { readonly mark: PolicyMark | undefined; readonly catalog: string }>();
  const catalogIn = ({ work }: AgentFiles): string => work?.policy?.catalog?.fingerprint ?? "";
  return {
    ab8d57b0: {
      ...earlier.build,
      readDatabase: (saved) => then.database(saved),
      createDriver: (parts) => earlier.build.createDriver({ ...parts, ports: then.ports(parts.ports, noteWriter) }),
      readAgentFiles(machine) {
        marks.set(machine, { mark: machine.work?.mark, catalog: catalogIn(machine) });
        return then.agentFiles(machine);
      },
    },
    current: {
      ...thisBuild,
      readDatabase: (saved) => today.database(saved),
      createDriver: (parts) => thisBuild.createDriver({ ...parts, ports: today.ports(parts.ports, () => undefined) }),
      readAgentFiles(machine) {
        const { saved, work } = today.agentFiles(machine);
        const { mark, catalog } = marks.get(machine) ?? {};
        return {
          saved,
          work: work !== null && mark !== undefined && catalog === catalogIn(machine) ? { ...work, mark } : work,
        };
      },
    },
  };
}
