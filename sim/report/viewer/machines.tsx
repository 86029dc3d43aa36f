/** The machines of one bolt in the picture: a tile for each with its version, or counts where they are too many. */
import type { JSX } from "preact";
import { append } from "../../../src/core/kernel/collections.ts";
import type { MachineHealth, MachineState } from "../history.ts";
import { columnsFor, grid, type Ring } from "./ring.tsx";

interface MachinesProps {
  readonly ring: Ring;
  readonly bolt: number;
  readonly name: string;
  readonly machines: readonly MachineState[];
}

const signs: Readonly<Record<MachineHealth, string>> = { failing: "!", unserved: "?", ok: "", off: "" };
const worstFirst = Object.keys(signs);

export function Machines({ ring, bolt, name, machines }: MachinesProps): JSX.Element | null {
  if (machines.length === 0) return null;
  const alike = new Map<string, MachineState[]>();
  const sorted = machines.toSorted((a, b) => worstFirst.indexOf(a.health) - worstFirst.indexOf(b.health));
  for (const machine of sorted) append(alike, stateText(machine), machine);
  const label = `Machines of ${name}: ${Array.from(alike, ([text, all]) => `${all.length} ${text}`).join(", ")}`;
  const isCounted = machines.length > grid.columns * grid.rows;
  // A count takes the room of two and a half more tiles.
  const width = isCounted ? 3.5 * grid.width : grid.width;
  const cells = isCounted ? [...alike.values()].slice(0, 2 * grid.rows) : machines.map((machine) => [machine]);
  const columns = isCounted ? Math.ceil(cells.length / grid.rows) : columnsFor(cells.length);
  const blockWidth = columns * width;
  const { x, y } = ring.machinesCorner(bolt, blockWidth, Math.ceil(cells.length / columns) * grid.height);
  return (
    <g role="img" aria-label={label}>
      {cells.map(([machine, ...others], at) => {
        if (machine === undefined) return null;
        const { hostname, health, version } = machine;
        const left = x + (at % columns) * width;
        const top = y + Math.floor(at / columns) * grid.height;
        return (
          <g class={`tile ${health}${version % 2 === 0 ? " even" : ""}`} transform={`translate(${left} ${top})`}>
            <title>{isCounted ? label : `${hostname}: ${stateText(machine)}`}</title>
            <rect x="1.5" y="1.5" width={grid.width - 3} height={grid.height - 3} rx="3" />
            <text x={grid.width / 2} y="15">{`${version === 0 ? "·" : version}${signs[health]}`}</text>
            {isCounted && <text class="count" x={grid.width + 3} y="15">{`× ${others.length + 1}`}</text>}
          </g>
        );
      })}
    </g>
  );
}

function stateText({ health, version }: MachineState): string {
  return `${health} ${version === 0 ? "without a policy" : `on version ${version}`}`;
}
