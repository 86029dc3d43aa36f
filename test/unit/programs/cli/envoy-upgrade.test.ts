/** Pace and end of `envoys upgrade`, on a clock of the test, with two bolts whose upgrades take five seconds. */
import { expect, test } from "vitest";
import type { UpgradeState } from "../../../../src/core/fleet-model/upgrade.ts";
import { east, envoyReport, envoysAnswer, json, runAt, west, type Answers } from "../../../support/cli-world.ts";

async function upgrade(options: string, endOf: (at: number) => UpgradeState = () => "upgraded") {
  let now = 0;
  const begun = new Map<string, number>();
  const envoys = Array.from({ length: 20 }, (_, at) => envoyReport(at + 1, { bolt: at % 2 === 0 ? east : west }));
  const answers: Answers = (verb, input) => {
    if (verb === "envoys") return envoysAnswer(envoys);
    if (verb === "authors") return { answer: "authors", isOn: false, signing: null };
    if (verb === "envoy-upgrade") begun.set((input as { key: string }).key, now);
    const upgrades = [...begun].map(([envoy, ms], at) => ({
      envoy,
      state: now < ms + 5_000 ? "started" : endOf(at),
      why: "",
    }));
    return { answer: "upgrades", version: "2.0.0", upgrades };
  };
  const clock = { nowMs: () => now, pause: async (ms: number) => (now += ms) > 0 };
  const { code, out } = await runAt(`envoys upgrade --pattern web-* -o json ${options}`, answers, clock);
  return { code, ...(JSON.parse(out || "{}") as object), begun: [...begun.values()] };
}

test("the rate holds over all bolts, and those under way grow with the successes", async () => {
  const begun = Array.from({ length: 20 }, (_, at) => at * 10_000);
  expect(await upgrade("--rate 6/min --yes")).toMatchObject({ code: 0, counts: { upgraded: 20 }, begun });
  expect((await upgrade("--rate 100 --yes")).begun.slice(0, 4)).toEqual([0, 5_000, 5_010, 10_000]);
});

test("a dry run foretells that an agent cannot upgrade itself", async () => {
  const agent = { version: "1.0.0", level: 1, hindrance: "package" } as const;
  const packaged = envoyReport(1);
  const page = { envoys: [packaged, envoyReport(2)], next: null, complete: true, vector: "", bolts: [] };
  const { out } = await runAt("envoys upgrade --pattern web-* --dry-run", (verb) =>
    verb === "envoys"
      ? json({ type: "envoys", ...page, agents: new Map([[packaged.envoy, agent]]) })
      : { answer: "upgrades", version: "2.0.0", upgrades: [] },
  );
  expect(out).toMatch(/would upgrade 1 agent[^]*skipped +it is a Debian package/u);
});

test("it stops after so many failures at any rate, and skipped agents are none", async () => {
  expect(await upgrade("--rate 100 --yes", () => "failed")).toMatchObject({
    code: 1,
    counts: { failed: 3, pending: 17 },
  });
  const second = await upgrade("--max-failures 1 --yes", (at) => (at === 1 ? "failed" : "upgraded"));
  expect(second).toMatchObject({ code: 1, counts: { upgraded: 2, failed: 1, started: 0 } });
  expect(await upgrade("--yes", () => "skipped")).toMatchObject({ code: 3, counts: { skipped: 20 } });
});

test.each(["", "--yes --rate 0", "--yes --rate 1/d", "--yes --max-failures 0", "--yes --checksums sums"])(
  "'%s' is refused before any order",
  async (options) => {
    const { code, begun } = await upgrade(options);
    expect(code > 1).toBe(true);
    expect(begun).toEqual([]);
  },
);

test("a dry run foretells that a held machine is skipped, and that a frozen one is not", async () => {
  const pause = { id: "ab", machines: "web-*", by: "anna", reason: "repair", untilMs: null };
  const envoys = [
    { ...envoyReport(1), agent: null, pauses: [{ ...pause, kind: "hold", state: "held" }] },
    { ...envoyReport(2), agent: null, pauses: [{ ...pause, kind: "freeze" }] },
  ] as const;
  const { out } = await runAt("envoys upgrade --pattern web-* --dry-run", (verb) =>
    verb === "envoys"
      ? Object.assign(envoysAnswer([]), { envoys })
      : { answer: "upgrades", version: "2.0.0", upgrades: [] },
  );
  expect(out).toMatch(/web-1.*skipped +it is held.*\nweb-2.*pending/u);
});

test("a dry run refuses checksums that the upgrade would refuse", async () => {
  expect(await upgrade("--dry-run --checksums sums")).toEqual(await upgrade("--yes --checksums sums"));
});
