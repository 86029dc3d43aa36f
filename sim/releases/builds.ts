/** The two builds of a run that mixes releases. Each reads what the other has stored as bytes. */
import { lastRelease } from "../../src/core/kernel/oldest-peer.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import type { Checker } from "../invariants/checker.ts";
import { thisBuild, type Build } from "../world/build.ts";
import type { SimWorld } from "../world/world.ts";
import { loadEarlierRelease } from "./earlier-build.ts";
import type { ReleaseName } from "../world/release-names.ts";
import { readingTwice } from "./messages.ts";
import { ownFormats, partsOf, Storage, type Formats } from "./storage.ts";

export type Builds = Readonly<Record<"earlier" | "current", Build>>;

export function buildsOf({ signatures }: SimWorld, checker: Checker): Builds {
  const earlier = loadEarlierRelease();
  const writtenEarlier = new WeakSet<object>();
  const storageOf = (release: ReleaseName, own: Formats, other: Formats): Storage =>
    new Storage({
      own,
      other,
      isForeign: (part) => writtenEarlier.has(part) !== (release === lastRelease),
      isOlder: release === lastRelease,
      verifier: signatures,
      onUnreadable: (what, why) =>
        checker.fail("storage", "", `the release ${release} cannot read ${what} that the other has stored: ${why}`),
    });
  const then = storageOf(lastRelease, earlier.formats, ownFormats);
  const today = storageOf("current", ownFormats, earlier.formats);
  const noteWriter = (writes: readonly Write[]): void => {
    for (const part of writes.flatMap(partsOf)) writtenEarlier.add(part);
  };
  return {
    earlier: {
      ...earlier.build,
      ...readingTwice(earlier.build, (text) => checker.fail("misread", "", text)),
      readDatabase: (saved) => then.database(saved),
      createDriver: (parts) => earlier.build.createDriver({ ...parts, ports: then.ports(parts.ports, noteWriter) }),
      readAgentFiles: (machine) => then.agentFiles(machine),
    },
    current: {
      ...thisBuild,
      readDatabase: (saved) => today.database(saved),
      createDriver: (parts) => thisBuild.createDriver({ ...parts, ports: today.ports(parts.ports, () => undefined) }),
      readAgentFiles: (machine) => today.agentFiles(machine),
    },
  };
}
