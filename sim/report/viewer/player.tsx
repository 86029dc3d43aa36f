/** The controls of time: play, pause, step from change to change, scrub, and the speed. */
import type { JSX } from "preact";
import type { Selection } from "./selection.tsx";

const speeds = [0.01, 0.1, 1, 3, 10, 60];

export function Player({ history, clock, moments, atUs }: Selection): JSX.Element {
  const go = ({ currentTarget: { valueAsNumber } }: { readonly currentTarget: HTMLInputElement }): void => {
    if (Number.isFinite(valueAsNumber)) clock.seek(valueAsNumber * 1e6);
  };
  const back = (): void => clock.seek(moments.findLast((us) => us < clock.atUs.value) ?? history.fromUs);
  const step = (): void => clock.seek(moments.find((us) => us > clock.atUs.value) ?? history.untilUs);
  const isPlaying = clock.isPlaying.value;
  const value = isPlaying ? Math.round(atUs / 1e5) / 10 : atUs / 1e6;
  const range = { min: history.fromUs / 1e6, max: history.untilUs / 1e6, step: "any", value };
  return (
    <div class="controls">
      <button class="main play" onClick={() => (isPlaying ? clock.pause() : clock.play())}>
        {isPlaying ? "Pause" : "Play"}
      </button>
      <button title="Go to the previous change" onClick={back}>
        Back
      </button>
      <button title="Go to the next change" onClick={step}>
        Step
      </button>
      <input type="range" aria-label="Moment" {...range} onInput={go} />
      <label>
        Second <input type="number" {...range} onFocus={() => isPlaying && clock.seek(value * 1e6)} onChange={go} />
      </label>
      <select
        aria-label="Speed"
        value={clock.speed.value}
        onChange={(e) => (clock.speed.value = Number(e.currentTarget.value))}
      >
        {speeds.map((speed) => (
          <option value={speed}>{speed} ×</option>
        ))}
      </select>
    </div>
  );
}
