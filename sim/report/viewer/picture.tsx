/**
 * The picture of the spanner at a moment: bolts lettered by their rosters, the links and messages between them, and
 * their machines. Whatever a color says is also said by a letter, a number or a shape.
 */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { countUntil, pictureLimits, type LinkFault } from "../history.ts";
import {
  areInTouch,
  faultsBetween,
  fieldAt,
  isRemovedWhileDown,
  linkFaultsAt,
  machinesAt,
  rosterGroups,
  stalePeers,
  strikes,
} from "../snapshot.ts";
import { Machines } from "./machines.tsx";
import { Messages } from "./messages.tsx";
import { Ring, card } from "./ring.tsx";
import { Rosters, Story, rosterClass } from "./rosters.tsx";
import type { Selection } from "./selection.tsx";

export interface PictureProps extends Selection {
  /** Makes the links buttons. */
  readonly onLink?: ((a: number, b: number) => void) | undefined;
}

/** Among more bolts, signs would hide the links, so only those of the chosen bolt have one. */
const signedBoltsMax = 6;

type PartProps = PictureProps & { readonly ring: Ring };
type LinkProps = PartProps & { readonly ends: [number, number]; readonly faults: LinkFault[] };

export function Picture(props: PictureProps): JSX.Element {
  const { history, clock, moments, bolt } = props;
  const ring = useMemo(() => new Ring(history), [history]);
  // Only messages move from frame to frame. All else is drawn anew at the moments at which it changes.
  const atUs = moments[countUntil(moments, clock.atUs.value, (us) => us) - 1] ?? history.fromUs;
  return useMemo(
    () => (
      <>
        {history.bolts.length > pictureLimits.servers ? (
          <p class="quiet">The picture is left out, since it has room for {pictureLimits.servers} servers.</p>
        ) : (
          <div class="frame">
            <div
              class="picture"
              style={{ aspectRatio: `${ring.width} / ${ring.height}`, "--height": `${ring.height}px` }}
            >
              <Messages history={history} clock={clock} ring={ring} />
              <Spanner {...props} atUs={atUs} ring={ring} />
            </div>
            <Key />
          </div>
        )}
        <div class="captions">
          <Rosters {...props} atUs={atUs} />
          <Story {...props} atUs={atUs} />
        </div>
      </>
    ),
    [history, atUs, bolt],
  );
}

function Key(): JSX.Element {
  return (
    <ul class="key quiet">
      <li>
        <b class="badge roster-0">A</b> roster
      </li>
      <li>
        <span class="sample">2</span> machine on version 2
      </li>
      <li>
        <span class="sample failing">2!</span> failing
      </li>
      <li>
        <span class="sample unserved">2?</span> not served
      </li>
      <li>● message</li>
      <li>◆ with roster rows</li>
      <li>× lost</li>
    </ul>
  );
}

function Spanner(props: PartProps): JSX.Element {
  const { history, atUs, ring } = props;
  const groups = rosterGroups(history, atUs);
  const letters = history.bolts.map((_, bolt) => groups.find(({ bolts }) => bolts.includes(bolt))?.letter);
  const present = [...history.bolts.keys()].filter((bolt) => fieldAt(history, bolt, "process", atUs) !== "");
  const members = present.filter((bolt) => letters[bolt] !== undefined);
  const faults = linkFaultsAt(history, atUs);
  const machines = machinesAt(history, atUs);
  return (
    <svg viewBox={ring.viewBox} role="group" aria-label="The spanner">
      {members.flatMap((a, at) =>
        members
          .slice(at + 1)
          .map((b) => <Link key={`${a} ${b}`} {...props} ends={[a, b]} faults={faultsBetween(faults, a, b)} />),
      )}
      {present.map((bolt) => (
        <g key={bolt}>
          <BoltCard {...props} own={bolt} letter={letters[bolt]} />
          <Machines
            ring={ring}
            bolt={bolt}
            name={history.bolts[bolt] ?? ""}
            machines={machines.filter((machine) => machine.bolt === bolt)}
          />
        </g>
      ))}
    </svg>
  );
}

/** SVG has no buttons of its own. */
function asButton(press: () => void, tabindex = 0) {
  const onKeyDown = (e: KeyboardEvent): void => {
    if (e.key !== "Enter" && e.key !== " ") return;
    e.preventDefault();
    press();
  };
  return { role: "button", tabindex, onClick: press, onKeyDown } as const;
}

function Link(props: LinkProps): JSX.Element {
  const { history, atUs, ring, bolt, onLink, ends, faults } = props;
  const [a, b] = ends;
  const isCut = (from: number, to: number): boolean => faults.some((one) => one.isCut && strikes(one, from, to));
  const state = isCut(a, b) && isCut(b, a) ? "cut" : faults.length > 0 ? "impaired" : "up";
  const causes = [...new Set(faults.map(({ lane }) => history.faults[lane]?.text))].join("; ");
  const name = `link between ${history.bolts[a]} and ${history.bolts[b]}`;
  const label = onLink === undefined ? `The ${name} is ${state}` : `${state === "up" ? "Cut" : "Heal"} the ${name}`;
  const from = ring.place(a);
  const to = ring.place(b);
  const line = `M${from.x} ${from.y}L${to.x} ${to.y}`;
  // The Tab key visits only the links of the chosen bolt.
  const button = onLink && asButton(() => onLink(a, b), ends.includes(bolt) ? 0 : -1);
  return (
    <g
      class={`wire ${state}${areInTouch(history, a, b, atUs) ? "" : " silent"}`}
      role="img"
      aria-label={label}
      {...button}
    >
      <title>{causes === "" ? label : `${label}: ${causes}`}</title>
      <path class="reach" d={line} />
      <path d={line} />
      {state !== "up" && <LinkSign {...props} isCut={isCut} />}
    </g>
  );
}

/** A cross if the link is cut, an arrow in the direction that still works if it is one-way, and otherwise a wave. */
function LinkSign(props: LinkProps & { readonly isCut: (from: number, to: number) => boolean }): JSX.Element | null {
  const { history, ring, bolt, ends, isCut } = props;
  if (history.bolts.length > signedBoltsMax && !ends.includes(bolt)) return null;
  const [a, b] = ends;
  // Diagonals cross at their middles.
  const { x, y } = ring.between(a, b, 2 * (b - a) === history.bolts.length && b - a > 1 ? 0.38 : 0.5);
  const target = ring.place(isCut(a, b) ? a : b);
  const degrees = (Math.atan2(target.y - y, target.x - x) * 180) / Math.PI;
  return (
    <g transform={`translate(${x} ${y})`}>
      <circle r="9" />
      {isCut(a, b) === isCut(b, a) ? (
        <text y="4.5">{isCut(a, b) ? "×" : "~"}</text>
      ) : (
        <path class="arrow" d="M-5 0H5M1 -4L5 0L1 4" transform={`rotate(${degrees})`} />
      )}
    </g>
  );
}

function BoltCard(props: PartProps & { readonly own: number; readonly letter: string | undefined }): JSX.Element {
  const { history, atUs, ring, bolt, setBolt, own, letter } = props;
  const field = (name: string): string => fieldAt(history, own, name, atUs);
  const name = history.bolts[own] ?? "";
  const isRunning = field("process") === "running";
  const stale = stalePeers(history, own, atUs).map((peer) => history.bolts[peer]);
  const version = /^version (\d+)/u.exec(field("policy"))?.[1];
  const notes = [
    isRemovedWhileDown(history, own, atUs) ? "no member" : "",
    isRunning ? "" : field("process"),
    letter === undefined ? (field("phase").split(":")[0] ?? "") : field("marks"),
    field("other spanners") === "" ? "" : "hears strangers",
    /halted|wave \d+ of \d+/u.exec(field("rollout"))?.[0] ?? "",
    stale.length === 0 ? "" : `misses ${stale.join(" ").length > 7 ? `${stale.length} peers` : stale.join(" ")}`,
  ].filter((note) => note !== "");
  const title = shortened(name, 7);
  const note = shortened(notes[0] ?? "", 15);
  const policy = version === undefined ? "" : ` v${version}`;
  // The label has the words of the card in their order, so that they can be spoken to choose it.
  const label = `${letter === undefined ? "No roster" : `Roster ${letter}`}: ${title}${policy} ${note}`.trim();
  const { x, y } = ring.place(own);
  return (
    <g
      class={`bolt ${letter === undefined ? "outside" : rosterClass(letter)}${isRunning ? "" : " down"}`}
      transform={`translate(${x - card.width / 2} ${y - card.height / 2})`}
      aria-label={label}
      aria-pressed={own === bolt}
      {...asButton(() => setBolt(own))}
    >
      <title>{[name, `policy ${field("policy")}`, ...notes].join(", ")}</title>
      <rect class="halo" x="-4" y="-4" width={card.width + 8} height={card.height + 8} rx="9" />
      <rect class="box" {...card} rx="6" />
      <circle cx="21" cy="24" r="14" />
      <text class="letter" x="21" y="29.5">
        {letter ?? "–"}
      </text>{" "}
      <text class="name" x="42" y={notes.length === 0 ? 29 : 21}>
        {title}
        <tspan>{policy}</tspan>
      </text>{" "}
      <text class="note" x="42" y="38">
        {note}
      </text>
    </g>
  );
}

function shortened(text: string, lengthMax: number): string {
  return text.length > lengthMax ? `${text.slice(0, lengthMax - 1)}…` : text;
}
