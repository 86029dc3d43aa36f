/**
 * The Prometheus gauges of a primary and its standby. An unknown value has no series, so it never reads as 0.
 */
import { Gauge, type Registry } from "@prometheus-io/client";
import type { PairJson, PrimaryJson } from "../../adapters/status/pair-json.ts";

type Series = readonly (readonly [bolt: string | null, value: number | null | undefined])[];

const seconds = (ms: number | null = null): number | null => (ms === null ? null : ms / 1_000);

export function addPairGauges(registers: Registry[], read: () => PairJson | undefined): void {
  const add = (name: string, help: string, seriesOf: (pair: PairJson) => Series): void => {
    new Gauge({
      name,
      help,
      labelNames: ["bolt"],
      registers,
      collect() {
        this.reset();
        const pair = read();
        for (const [bolt, value] of pair === undefined ? [] : seriesOf(pair))
          if (typeof value === "number") this.set(bolt === null ? {} : { bolt }, value);
      },
    });
  };
  const ofStandby = (name: string, help: string, of: (pair: PairJson) => Series[number][1]): void =>
    add(`vigo_standby_${name}`, help, (pair) => (pair.standby === null ? [] : [[null, of(pair)]]));
  const ofCopies = (name: string, help: string, of: (copy: PrimaryJson["copy"]) => Series[number][1]): void =>
    add(`vigo_copy_${name}`, help, ({ primaries }) => primaries.map((one) => [one.name, of(one.copy)]));
  ofStandby("linked", "1 while a stream to the standby is open.", ({ sending }) => Number(sending?.isLinked === true));
  ofStandby("lag_seconds", "Age of the oldest write that the standby lacks.", ({ sending }) => seconds(sending?.lagMs));
  ofStandby("waiting_writes", "Writes that wait for the standby.", ({ sending }) => sending?.waitingWrites);
  ofStandby("informed_nodes", "Envoys that are known to know the standby.", ({ informed }) => informed);
  ofCopies("whole", "1 while a whole copy of this primary is kept.", (copy) => Number((copy?.whole ?? null) !== null));
  ofCopies("age_seconds", "Time since the copy was known to lack nothing.", (copy) => seconds(copy?.ageMs));
  ofCopies("bytes", "Size of the copy on disk.", (copy) => copy?.bytes);
}
