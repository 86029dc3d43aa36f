/** A standby takes over from its page. */
import { expect, test } from "vitest";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { order, Pair } from "../support/pair.ts";

const { open } = sharedBrowser();

test("the pages of a standby show its primary, and take over once that is gone", async () => {
  const pair = await Pair.start({ agents: 1 });
  const bob = await PageAdmin.signIn(await open(), pair.primary, "bob", "viewer");
  const ann = await PageAdmin.signIn(await open(), pair.standby, "ann", "owner");
  for (const [{ page }, server, partner] of [
    [bob, pair.primary, /^standby: two/mu],
    [ann, pair.standby, /^primary: one/mu],
  ] as const) {
    const lines = page.locator("section", { has: page.getByRole("heading", { name: "Standby" }) }).locator("dl > div");
    const shown = async (): Promise<string> =>
      (await lines.allInnerTexts())
        .join("\n")
        .replace(/^(.+)\n(.+)$/gmu, "$1: $2")
        .toLowerCase();
    await expect.poll(shown).toMatch(partner);
    // Ages and counts of writes move on between the two readings.
    const steady = (text: string): string =>
      text
        .toLowerCase()
        .replace(/\d+( m?s)?/gu, "N")
        .replace(/ +/gu, " ");
    await expect
      .poll(async () => steady(await order(server, "peer status")).includes(steady(await shown())))
      .toBe(true);
  }
  await ann.sees("one is linked");
  await ann.visit("/spanner");
  await ann.sees("standby of one");
  await pair.primary.end("SIGKILL");
  await ann.sees("The primary one cannot be reached");
  await ann.expectSound();
  await ann.order("Take over", "two serves in place of one", { name: "one" });
  await pair.servedBy(pair.standby);
  await ann.sees("Taken over from one");
});
