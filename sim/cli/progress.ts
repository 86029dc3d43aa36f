/** Shows a progress bar on stderr, if that is a terminal on which no line appears for each run. */
import { Presets, SingleBar } from "cli-progress";

/** The time between two lines of progress, where there is no bar. */
export const progressEveryMs = 15_000;

/** Passes the items on and counts them. A caller that prints no line for each item sets `isSilent`. */
export async function* withProgress<Item>(
  items: AsyncIterable<Item>,
  count: number,
  isSilent = false,
): AsyncGenerator<Item> {
  const isWatched = process.stderr.isTTY && (isSilent || !process.stdout.isTTY) && count > 1;
  if (!isWatched) {
    yield* items;
    return;
  }
  const form = { format: "{bar} {value}/{total} runs, {eta_formatted} left", clearOnComplete: true };
  const bar = new SingleBar({ ...form, stream: process.stderr }, Presets.shades_classic);
  bar.start(count, 0);
  try {
    for await (const item of items) {
      yield item;
      bar.increment();
    }
  } finally {
    bar.stop();
  }
}
