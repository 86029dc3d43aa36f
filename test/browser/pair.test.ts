/** A standby takes over from its page. */
import { test } from "vitest";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { Pair } from "../support/pair.ts";

const { open } = sharedBrowser();

test("the pages of a standby show its primary, and take over once that is gone", async () => {
  const pair = await Pair.start({ agents: 1 });
  const ann = await PageAdmin.signIn(await open(), pair.standby, "ann", "owner");
  await ann.sees("one is linked");
  await ann.visit("/spanner");
  await ann.sees("standby of one");
  await pair.primary.end("SIGKILL");
  await ann.sees("The primary one cannot be reached");
  await ann.expectSound();
  await ann.order("Take over", "two serves in place of one", { name: "one" });
  await pair.servedBy(pair.standby);
});
