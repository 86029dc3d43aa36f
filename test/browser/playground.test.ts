/** The playground, opened as a file without a network. */
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Locator } from "playwright-core";
import { describe, expect, test } from "vitest";
import { faultsOf, sharedBrowser, type BrowserName } from "../support/browser.ts";
import { openPlayground } from "../support/playground.ts";
import { isThorough } from "../support/sampling.ts";

const top = join(import.meta.dirname, "../..");
const linkTo = (text: string) => `#scenario=${gzipSync(text).toString("base64url")}`;

/** Whether all of it is on the screen, and not scrolled out of any box. */
const isInView = (part: Locator): Promise<boolean> =>
  part.evaluate(
    (element: unknown) =>
      new Promise<boolean>((done) =>
        new IntersectionObserver(([seen]) => done(seen.intersectionRatio > 0.95)).observe(element),
      ),
  );
/** The browser has it, and the types of Node lack it. */
declare const IntersectionObserver: new (onSeen: (entries: [{ intersectionRatio: number }]) => void) => {
  observe(element: unknown): void;
};

const browsers: BrowserName[] = isThorough ? ["chromium", "firefox"] : ["chromium"];

describe.for(browsers)("in %s", (browserName) => {
  const browser = sharedBrowser(browserName);
  const open = async (address = "") =>
    openPlayground(await browser.open({ offline: true, reducedMotion: "reduce" }), top, address);

  test("the five steps of the guide show what they say", async () => {
    const opened = await browser.open({ offline: true, viewport: { width: 1280, height: 800 } });
    const { page, button, verdict, fingerprint, troubles } = await openPlayground(opened, top);
    const group = (name: string) => page.getByRole("group", { name, exact: true });
    const shows = (name: string, text: RegExp) => group(name).filter({ hasText: text }).waitFor();
    const tiles = (version: string) => page.locator(".tile", { has: page.getByText(version, { exact: true }) });
    await button("free play").click();
    // The tests' Firefox always asks for reduced motion.
    if (browserName === "firefox") await fingerprint().then(() => button("Play").click());
    await tiles("1").nth(14).waitFor();

    await button(/^Roster A: b3/u).click();
    await button("Isolate").click();
    await button(/^Heal the link/u)
      .nth(3)
      .waitFor();
    await shows("Rosters", /All bolts hold the same roster/u);

    await button("Publish good").click();
    await button(/^Roster B: b3 v2/u).waitFor();
    await tiles("2").nth(2).waitFor();
    expect(await tiles("1").count()).toBe(12);

    await button("Why?").click();
    await shows("Why", /b1 lacks policy version 2.*(?:stream was blocked|link was cut) by the fault "isolate/u);
    expect(await isInView(group("Why").locator(".findings li").first())).toBe(true);

    await button("Heal all links").click();
    await shows("Rosters", /All bolts hold the same roster/u);
    await verdict.getByText(/converged [\d.]+ m?s after the heal/u).waitFor();
    for (const part of [verdict, group("The spanner"), group("Rosters").getByRole("heading")])
      expect(await isInView(part)).toBe(true);
    expect(troubles).toEqual([]);
  });

  test("a click goes on after the run's end, a halt says why, and a mistake stays in view", async () => {
    const opened = await browser.open({
      offline: true,
      reducedMotion: "reduce",
      viewport: { width: 1280, height: 800 },
    });
    const { page, button, seek, verdict, fingerprint } = await openPlayground(opened, top);
    await seek(12);
    await button("Heal all links").click();
    await verdict.getByText(/FAIL No oracle objects, but the scenario's own expectation/u).waitFor();

    await page.getByRole("textbox").press("Control+End");
    await page.keyboard.insertText(`${"\n".repeat(30)}fault: partiton`);
    await page.getByRole("list", { name: "Problems" }).getByRole("listitem").first().waitFor();
    await expect.poll(() => isInView(page.locator(".cm-activeLine"))).toBe(true);

    await button("free play").click();
    await fingerprint();
    await page.getByLabel("Moment").press("End");
    await page.getByLabel("in waves").check();
    await button("Publish bad").click();
    const halt = page.getByRole("group", { name: "Rosters" }).getByText(/halted in wave 1 of 3: web\S+ failed/u);
    await halt.waitFor();
    expect(await isInView(halt)).toBe(true);
  });

  test("a bolt that is left down is shown as that, and a failure beside it stays red", async () => {
    const { page, url, button, seek, verdict, fingerprint, troubles } = await open();
    await fingerprint();
    await button("free play").click();
    await seek(20);
    await button("Crash").click();
    await fingerprint();
    expect(await verdict.innerText()).toMatch(/^(b\d) is down\. No bug was found; 3 machines wait for \1/u);
    expect(await page.locator(".fail, .violated").count()).toBe(0);
    expect(await faultsOf(page)).toEqual([]);
    await expect.poll(() => page.url()).toContain("#at=20.2&");
    const crashed = gunzipSync(Buffer.from(page.url().split("scenario=")[1] ?? "", "base64url")).toString();
    await seek(30);
    await button("Start").click();
    await verdict.getByText("pass", { exact: true }).waitFor();
    await page.goto(url + linkTo(crashed.replace("sometimes", "never")));
    await verdict.getByText("FAIL", { exact: true }).waitFor();
    expect(await verdict.textContent()).toContain("3 machines wait");
    expect(troubles).toEqual([]);
  });

  test("every scenario of the gallery has Node's fingerprint", async () => {
    const { expectGalleryAsInNode, troubles } = await open();
    await expectGalleryAsInNode();
    expect(troubles).toEqual([]);
  });

  test("by keyboard, two bolts disagree and heal; the saved file and the link give the same run", async () => {
    const { page, button, seek, verdict, fingerprint, expectSavedAsInNode, troubles } = await open();
    const rosters = page.getByRole("group", { name: "Rosters" });
    const press = (name: string | RegExp) => button(name).press("Enter");
    await fingerprint();
    await press("a partition");
    await seek(60);
    await press(/^Roster A: b2/u);
    // These do not wait for each other's runs.
    for (const name of ["Isolate", "Publish good", "Another seed"]) await press(name);
    await seek(70);
    expect(await rosters.innerText()).toMatch(/2 different rosters.*A b1, b3, b4 lack policy version 3.*B b2/su);
    await press("Why?");
    expect(await page.getByRole("group", { name: "Why" }).innerText()).toContain('dropped by the fault "isolate');
    for (const colorScheme of ["dark", "light"] as const) {
      if (browserName === "chromium") await page.emulateMedia({ colorScheme });
      expect(await faultsOf(page)).toEqual([]);
    }
    await press("Heal the link between b1 and b2");
    await seek(75);
    expect(await button(/^Heal the link/u).count()).toBe(2);
    await press("Heal all links");
    await seek(100);
    expect(await rosters.innerText()).toContain("All bolts hold the same roster");
    expect(await verdict.innerText()).toMatch(/^pass/u);
    await expectSavedAsInNode();

    const before = await fingerprint();
    await seek(65);
    await expect.poll(() => page.url()).toContain("#at=65&seed=2&scenario=");
    await page.reload();
    expect(await fingerprint()).toBe(before);
    const second = async () => Number(await page.getByLabel("Second", { exact: true }).inputValue());
    expect(await second()).toBe(65);
    await press("Step");
    await expect.poll(second).toBeGreaterThan(65);
    const stepped = await second();
    await press("Play");
    await expect.poll(second).toBeGreaterThan(stepped + 1);
    expect(troubles).toEqual([]);
  });

  test("text of a link stays text, mistakes show in place, and what cannot be played is refused or stopped", async () => {
    const hostile = "</script><img src=x>";
    const scenario = (step: string, settle = "5s") =>
      `name: "${hostile}"\r\nbolts: {count: 1}\r\nsettle: ${settle}\r\nsteps: [{at: 0s, do: found, on: b1}, {at: 1s, ${step}}]`;
    const publish = `do: publish, on: b1, says: "${hostile}"`;
    const { page, url, button, verdict, fingerprint, troubles } = await open(
      `${linkTo(scenario(publish))}&at=2&seed=9`,
    );
    expect(await page.getByRole("group", { name: "Latest" }).innerText()).toContain(hostile);
    expect(await page.getByLabel("Seed").inputValue()).toBe("9");
    expect(await page.locator("img[src=x]").count()).toBe(0);

    const problems = page.getByRole("list", { name: "Problems" });
    await page.getByRole("textbox").press("Control+a");
    await page.keyboard.type(scenario("fault: crash, bolt: b7").replaceAll("\r", ""));
    await expect.poll(() => page.locator(".cm-lintRange-error").allInnerTexts()).toEqual(["b7"]);
    expect(await problems.innerText()).toMatch(/^Line 4 SCENARIO_INVALID/u);
    expect(await faultsOf(page)).toEqual([]);
    await page.goto(url + linkTo(scenario("do: publish, on: b1, stacks: mine")));
    await problems.getByText("vigosim run scenario.yaml").waitFor();
    await page.goto(url + linkTo(scenario(publish)).slice(0, -9));
    await verdict.getByText("cut short").waitFor();

    await page.goto(url + linkTo(scenario(publish, "30d").replace("count: 1", "count: 1, tier1: 200ms")));
    // The picture is there long before the run ends.
    await button(/b1/u).waitFor();
    await button("Stop").click();
    expect(await verdict.innerText()).toContain("The run was stopped.");
    await expect.poll(() => page.workers()).toEqual([]);
    await button("a token race").click();
    expect(await fingerprint()).toMatch(/^[0-9a-f]{16}$/u);
    expect(troubles).toEqual([]);
  });

  test("what is done while a run is under way keeps its moment and its scenario, and no edit is lost", async () => {
    const { page, url, seek, verdict, fingerprint, troubles } = await open();
    /** Presses buttons, goes to seconds and types in one task of the page, so that no run can end in between. */
    const atOnce = (...deeds: (string | number | { typed: string })[]) =>
      page.evaluate(`(async () => {
      for (const deed of ${JSON.stringify(deeds)}) {
        if (typeof deed === "number")
          Object.assign(document.querySelector("[type=range]"), { value: deed }).dispatchEvent(new Event("input"));
        else if (deed.typed) document.execCommand("insertText", false, deed.typed);
        else [...document.querySelectorAll("button")].find((one) => one.textContent === deed).click();
        for (let turn = 0; turn < 10; turn++) await null;
      }
    })()`);
    const editor = page.getByRole("textbox");
    const linked = () => gunzipSync(Buffer.from(page.url().split("scenario=")[1] ?? "", "base64url")).toString();
    await seek(5);
    await atOnce("a drain", "Crash");
    await seek(20);
    await atOnce("Isolate", 30, "Publish good", 40);
    await fingerprint();
    expect(await page.getByLabel("Second", { exact: true }).inputValue()).toBe("40");
    await expect.poll(linked).toMatch(/at: 20.1s, fault: isolate.*at: 30.1s, do: publish/su);
    expect(linked()).not.toContain("fault: crash");

    await editor.press("Control+End");
    await atOnce({ typed: "# mine" }, "Stop");
    await expect.poll(linked).toContain("# mine");
    await atOnce("a failover", "Undo");
    await fingerprint();
    await page.goto(url + linkTo("name: large\nbolts: {count: 17}\nsteps: []"));
    await verdict.getByText("SCENARIO_LARGE").waitFor();
    expect(await page.getByRole("group", { name: "The spanner" }).count()).toBe(0);
    await page.goBack();
    await fingerprint();
    expect(await editor.innerText()).toContain("# mine");
    expect(troubles).toEqual([]);
  });
});
