/** The Prometheus gauges of a server's disk and databases. An unknown value has no series, so it never reads as 0. */
import { Gauge, type Registry } from "@prometheus-io/client";
import { diskReportOf, type DiskReadings } from "../../adapters/checks/disk-readings.ts";
import type { StatusJson } from "../../adapters/status/status-json.ts";
import { nameOf } from "../../adapters/status/trouble-text.ts";
import { diskTroubles, statesFor } from "../../core/protocol/disk.ts";

export interface DiskFigures {
  readonly disk: DiskReadings;
  readonly commitWaitMs: number;
}

type Series = readonly (readonly [labels: Readonly<Record<string, string>>, value: number | null | undefined])[];

const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1_000);

export function addDiskGauges(
  registers: Registry[],
  readFigures: () => DiskFigures | undefined,
  readStatus: () => StatusJson | undefined,
): void {
  type Read<Value> = (figures: DiskFigures, status: StatusJson) => Value;
  const add = (name: string, help: string, labelNames: string[], seriesOf: Read<Series>): void => {
    new Gauge({
      name,
      help,
      labelNames,
      registers,
      collect() {
        const figures = readFigures();
        const status = readStatus();
        this.reset();
        // A gauge without labels is reset to a series with 0.
        if (labelNames.length === 0) this.remove({});
        for (const [labels, value] of figures === undefined || status === undefined ? [] : seriesOf(figures, status))
          if (typeof value === "number") this.set(labels, value);
      },
    });
  };
  const addOne = (name: string, help: string, of: Read<Series[number][1]>): void =>
    add(name, help, [], (figures, status) => [[{}, of(figures, status)]]);
  addOne("vigo_store_commit_wait_seconds", "Age of the oldest commit that waits for the disk.", ({ commitWaitMs }) =>
    seconds(commitWaitMs),
  );
  addOne("vigo_disk_free_bytes", "Free space on the disk of the database.", ({ disk }) => disk.space?.freeBytes);
  addOne("vigo_disk_size_bytes", "Size of the disk of the database.", ({ disk }) => disk.space?.sizeBytes);
  addOne("vigo_database_bytes", "Size of the database and its log.", ({ disk }) => disk.own.bytes);
  addOne("vigo_database_checked_seconds", "When the database was last read from the disk, in Unix time.", ({ disk }) =>
    seconds(disk.own.readMs),
  );
  add(
    "vigo_copy_checked_seconds",
    "When a copy was last read from the disk, in Unix time.",
    ["bolt"],
    ({ disk }, status) =>
      disk.copies.map(({ primary, readMs }) => [{ bolt: nameOf(status, primary) }, seconds(readMs)]),
  );
  add(
    "vigo_disk_trouble",
    `1 while this server has the trouble: ${diskTroubles.join(", ")}.`,
    ["trouble"],
    (figures) => {
      const states = statesFor(diskReportOf(figures.commitWaitMs, figures.disk), null);
      return diskTroubles.map((trouble) => [{ trouble }, Number(states.includes(trouble))]);
    },
  );
  add(
    "vigo_peer_disk_trouble",
    "1 while a linked bolt reports the trouble.",
    ["bolt", "trouble"],
    (_, { bolts, self }) =>
      bolts.flatMap(({ id, name, disk = [] }) =>
        diskTroubles.flatMap((trouble) =>
          id !== self && disk.includes(trouble) ? [[{ bolt: name, trouble }, 1]] : [],
        ),
      ),
  );
}
