/** The self-check of the policy room: its counts of reads and calls, and the versions and files that it holds. */
import { fieldsOf, mapOver, readingsOf, sumOf, type AwaitedBy, type SelfCheck } from "../../self-check.ts";
import type { PolicyContinuations, PolicyRoom, PolicyState } from "./state.ts";

export function checkPolicy(room: PolicyRoom, awaited: AwaitedBy<PolicyContinuations>): SelfCheck<PolicyState> {
  const { files, publishing, censuses, withdrawnChecks, computing, readers } = room;
  const onDisk = (wanted: string): number => awaited("file").filter(({ step }) => step === wanted).length;
  const lines = [...files.lines.values()];
  const askedOn = lines.map(({ number }) => awaited("file-part").filter(({ line }) => line === number));
  return {
    derived: {
      "reads and writes of files": [
        [files.reads, files.writes],
        [onDisk("read"), onDisk("written")],
      ],
      "calls for files": [
        lines.map(({ calls, askedBytes }) => [calls, askedBytes]),
        askedOn.map((parts) => [parts.length, sumOf(parts, ({ length }) => length)]),
      ],
    },
    stored: (atStart) => fieldsOf<PolicyState>(room, atStart, "standaloneHistory", "pastVersions"),
    written: (atStart) =>
      readingsOf<PolicyState>(room, atStart, {
        policies: ({ held }) => held,
        "files of policies": (of) => mapOver(room.held.keys(), (tree) => of.files.named.get(tree)),
        authors: ({ authors: { held } }) => held && [held.list, held.number, held.id, held.isOn, held.lists],
        base: ({ base, held }) => (held.size === 0 ? null : base),
        archive: ({ archive }) => archive.index,
        frozen: ({ frozen }) => frozen.versions.flatMap(({ row, tree }) => (row === null ? tree : [])),
      }),
    underWay: {
      "a publish": [publishing, censuses, withdrawnChecks, computing, readers].some(({ size }) => size > 0),
      isWritingUnasked: room.isWritingUnasked,
      "a fetch": room.fetch ?? room.storing.size + files.queue.size,
      "a read": room.loading ?? (room.isLoadingBase || room.frozen.isLoading || room.dryRuns.loads),
    },
  };
}
