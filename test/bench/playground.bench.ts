/** Measures the playground in Chromium without a graphics card: its size, its start, and how smoothly it plays. */
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { chromium } from "playwright-core";
import { medianOf, type Report } from "../../sim/bench/figure.ts";
import { topFolder } from "../../sim/host/files.ts";
import { scratchFolder } from "../../sim/real/bench/setup.ts";

const fleet = `name: eight bolts and 200 machines
bolts: {count: 8, tier1: 5s, checkin: 10s}
steps:
  - {at: 0s, do: found, on: b1}
  - {at: 1s, do: admit, bolts: [b2, b3, b4, b5, b6, b7, b8], by: b1}
  - {at: 2s, do: publish, on: b1, says: first}
  - {at: 3s, do: enroll, on: [b1, b2, b3, b4, b5, b6, b7, b8], envoys: 25, hostname: "web{n}.{name}.example.com"}
  - {at: 10s, fault: partition, groups: [[b1, b2, b3, b4], [b5, b6, b7, b8]], until: 25s}
  - {at: 12s, do: publish, on: b1, says: second}
settle: 40s`;

/** Gives the time since the page was opened at which its first bolt has been drawn. */
const firstPicture = `new Promise((resolve) => {
  const look = () => document.querySelector(".bolt") ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look);
  look();
})`;

/** Counts the frames of each of twelve seconds, in which the machines enroll and get two versions. */
const framesBySecond = `new Promise((resolve) => {
  const begin = performance.now();
  const counts = Array(12).fill(0);
  const count = () => {
    const second = Math.floor((performance.now() - begin) / 1000);
    if (second >= counts.length) return resolve(counts);
    counts[second]++;
    requestAnimationFrame(count);
  };
  count();
})`;

export async function bench(report: Report, { runs }: { readonly runs: number }): Promise<void> {
  const cwd = scratchFolder();
  const write = (...words: string[]): unknown =>
    execFileSync(process.execPath, [join(topFolder(), ".build/run/sim/main.js"), "playground", ...words], { cwd });
  writeFileSync(join(cwd, "fleet.yaml"), fleet);
  write();
  write("fleet.yaml", "--out", "fleet.html");
  const file = readFileSync(join(cwd, "playground.html"));
  report("size", file.length / 1e6, "MB");
  report("size with gzip", gzipSync(file).length / 1e6, "MB");
  const args = ["--no-sandbox", "--disable-gpu", "--disable-software-rasterizer"];
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args });
  const open = async (name: string) => {
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 } });
    await page.goto(`file://${cwd}/${name}`);
    return { page, pictureMs: await page.evaluate<number>(firstPicture) };
  };
  try {
    const starts: number[] = [];
    for (let run = 0; run < runs; run++) {
      const { page, pictureMs } = await open("playground.html");
      starts.push(pictureMs);
      await page.close();
    }
    report("first picture", medianOf(starts), "ms");
    const { page, pictureMs } = await open("fleet.html");
    report("first picture with 200 machines", pictureMs, "ms");
    const frames = await page.evaluate<number[]>(framesBySecond);
    report("frames with 200 machines", medianOf(frames), "a second");
    report("frames in the worst second", Math.min(...frames), "a second");
  } finally {
    await browser.close();
  }
}
